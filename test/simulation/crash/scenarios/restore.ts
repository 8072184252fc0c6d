/** Updated values are restored and redeployed: by a failed run, and by `undo --restore`. */
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { commentHook, pullHook } from '../hooks.ts';
import { type CrashScenario, type InjectedFault, newest, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { deployedAsWritten, registry } from './redeploy.ts';
import { applied, isComplete } from './releases.ts';

const first = [{ id: 'app', things: { mode: 'old', url: 'old' } }];
const second = [
  { id: 'db', things: { db: '1' } },
  { id: 'app', things: { mode: 'new', url: { from: 'db.id' }, extra: '1' } },
];
const where = { pull: 7, commit: 'two' };

function isRestored(simulator: Simulator, { mayFail, overtaken }: InjectedFault): string[] {
  const values = simulator.harness.provider.names();
  if (overtaken) return values.length === 0 ? [] : [`I8: the pull request is closed, and there is ${values}`];
  // Holds even if a provider fault has stopped the restore.
  if (!values.includes('url=old') && !values.includes('db=1'))
    return [`I2: url points at a deleted database: ${values}`];
  if (mayFail) return [];
  return values.join() === 'mode=old,url=old' ? deployedAsWritten(simulator) : [`I2: the restore left ${values}`];
}

const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });

export const restore: CrashScenario = {
  name: 'restore',
  about:
    'A run points a value at a new database, deploys it and fails: the value is restored and redeployed, and the database is deleted.',
  world: () => ({ registry }),
  overtake: (simulator) => togglePullRequest(simulator, where),
  before: applied(first),
  async play(simulator) {
    const { harness } = simulator;
    harness.provider.faults.fail(
      ({ method, name }) => method === 'POST' && name === 'never',
      refused,
      Number.POSITIVE_INFINITY,
    );
    harness.pull(7, 'two', [...second, { id: 'never', things: { never: { from: 'app.url' } } }], {
      rollback: 'restore',
    });
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    simulator.harness.provider.faults.clear();
    return isRestored(simulator, befallen);
  },
  where: { ...where, things: ['db', 'extra', 'mode', 'never', 'url'] },
};

export const undoRestore: CrashScenario = {
  name: 'undo-restore',
  about:
    'A completed run is undone with --restore: its updates are restored and redeployed, and what it created is deleted.',
  world: () => ({ registry }),
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before(simulator) {
    simulator.harness.code.people.set('mona', 'write');
    await applied(first)(simulator);
    await applied(second, 'two')(simulator);
  },
  async play(simulator) {
    const body = `/lockkeeper undo ${newest(simulator)?.id.slice(0, 12)} --restore`;
    simulator.harness.code.written.set(71, { login: 'mona', body });
    await simulator.hook(commentHook(7, 71, body));
    await simulator.runUntilIdle();
  },
  after: (simulator, befallen) => [...isComplete(simulator, befallen), ...isRestored(simulator, befallen)],
  where: { ...where, things: ['db', 'extra', 'mode', 'url'] },
};
