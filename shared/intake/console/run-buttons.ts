import type { ActionOf, ConsoleAnswer } from '../../../events/console-request.ts';
import { codedError } from '../../errors/error.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import { isCancelled, type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readOverride } from '../../store/overrides/override.ts';
import { type NewRun, runIdOf } from '../../store/runs/create-run.ts';
import { findRun } from '../../store/runs/find-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { actorOf } from '../requests/authorize-run-action.ts';
import { confirmLine, resumeConfirmed } from '../requests/confirm-line.ts';
import { authorizeLineCommand, startLineCommand } from '../requests/record-line-command.ts';
import { checkRunButton, type Presser, type RunButton } from './button-gate.ts';

/** `start` is the id of the console's request, and `at` its time in ISO 8601. */
interface Press extends Presser {
  readonly start: string;
  readonly at: string;
}

interface Performer<Button> {
  readonly text: string;
  /** The run that already shows the effect, which would now make the gate refuse a repeated message. */
  findDone(ports: Ports, press: Press, button: Button, run: Run): Promise<Run | undefined>;
  /** @returns the id of the run to follow. */
  perform(ports: Ports, press: Press, button: Button, run: Run): Promise<string>;
}

const startedBy = ({ table }: Ports, { start }: Press, run: Run): Promise<Run | undefined> =>
  readRun(table, runIdOf(start, run));

const performers: { readonly [Verb in RunButton['verb']]: Performer<ActionOf<Verb>> } = {
  retry: {
    text: 'The run has started again.',
    findDone: async (ports, press, { round }, run) =>
      run.round === round + 1 && run.phase !== 'done' ? run : startedBy(ports, press, run),
    perform: (ports, { repository, start, person }, _button, run) =>
      retryRun(ports, { ...run, repository }, start, person.name),
  },
  cancel: {
    text: 'The run is cancelled. What it has applied stays.',
    findDone: async (_ports, _press, _button, run) => (isCancelled(run) ? run : undefined),
    async perform(ports, { person }, _button, run) {
      if ((await cancelRun(ports, run, person)) === 'stopped') return run.id;
      throw codedError('RUN_OVER', 'The run is already finishing, and will start no more changes.');
    },
  },
  confirm: {
    text: 'The step is confirmed, and the run goes on.',
    async findDone(ports, { start }, { line }, run) {
      const stored = await readOverride(ports.table, runScope(run), 'confirm', line);
      if (!stored?.orderKey.endsWith(`#${start}`)) return undefined;
      if (stored.usedBy === undefined) await resumeConfirmed(ports, runScope(run), run, line, start);
      return run;
    },
    perform: (ports, { person, start, at }, { line }, run) =>
      confirmLine(ports, runScope(run), line, { by: actorOf(person), start, at }),
  },
  repair: {
    text: 'The repair has started.',
    findDone: (ports, press, _button, scan) => startedBy(ports, press, scan),
    async perform(ports, { repository, person, start, at }, { line, commit }, { plan, environment, scope, branch }) {
      const run: NewRun = {
        ...{ repository, plan: { name: plan.name, path: plan.path }, environment, scope, branch, commit },
        purpose: { name: 'apply' },
        options: { busy: 'wait', wasOnBranch: true },
        triggeredBy: person.name,
      };
      const [command, origin] = [{ verb: 'reconcile', line } as const, { by: actorOf(person), start, at }];
      await authorizeLineCommand(ports, run, command, origin);
      return startLineCommand(ports, run, command, origin);
    },
  },
};

/** Does what Retry, Cancel, Confirm or Repair stands for. Safe to repeat. @throws LockkeeperError as the gate and the command do. */
export async function pressRunButton(ports: Ports, press: Press, button: RunButton): Promise<ConsoleAnswer> {
  const { text, findDone, perform }: Performer<RunButton> = performers[button.verb] as Performer<RunButton>;
  const run = await findRun(ports, press.repository.id, button.run);
  const done = await findDone(ports, press, button, run);
  if (done) {
    await queueStep(ports, done);
    return { texts: [text], run: done.id };
  }
  await checkRunButton(ports, press, button, run);
  return { texts: [text], run: await perform(ports, press, button, run) };
}
