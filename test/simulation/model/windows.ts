/** Release windows and hotfixes in the model: their moves and invariants. Independent of the code under test. */

import type { Run } from '../../../shared/model/run/run.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { saveRun } from '../../../shared/store/runs/run-store.ts';
import { throughAws } from '../../support/harness/approvals.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import type { Move } from './move.ts';
import type { ModelState, Sent, WindowHistory } from './state.ts';

/** When the window in the model's policy closes, and opens again. */
const [closing, opening] = [Date.UTC(2026, 0, 1, 6), Date.UTC(2026, 0, 8)];

const runsIn = ({ harness }: ModelState): Run[] =>
  harness.memory.each().flatMap((item) => (item['item'] === 'run' ? [storedRun(item)] : []));
const hasStarted = ({ phase, progress }: Run): boolean =>
  ['applying', 'rolling-back', 'settling', 'waiting'].includes(phase) || progress.appliedUnder !== undefined;
const historyOf = ({ past }: ModelState): WindowHistory => past.window ?? { exempt: [] };

function remember(stage: ModelState, change: Partial<WindowHistory>, exempt: readonly string[] = []): void {
  const before = historyOf(stage);
  stage.past = { ...stage.past, window: { ...before, ...change, exempt: [...before.exempt, ...exempt] } };
}

const closes: Move = {
  actor: 'time',
  says: 'the window closes',
  costs: 'windows',
  async make(stage) {
    const started = runsIn(stage).filter(hasStarted);
    remember(
      stage,
      { is: 'closed' },
      started.map(({ id }) => id),
    );
    stage.harness.clock.set(closing);
  },
};

const opens: Move = {
  actor: 'time',
  says: 'a week passes, and the window opens',
  costs: 'windows',
  async make(stage) {
    const kept = runsIn(stage).filter(({ approval }) => approval.freeze && approval.partial?.by.length);
    remember(stage, { is: 'reopened', kept: kept.map(({ id }) => id) });
    stage.harness.clock.set(opening);
    stage.harness.states.expire();
  },
};

/** Stored without the command's check, so that only the approval check can refuse the author's. */
const hotfix = (run: Run, name: string): Move => ({
  actor: name,
  says: 'gives a hotfix',
  costs: 'hotfixes',
  async make(stage) {
    const ports = stage.harness.world();
    const given = { person: throughAws(name), reason: 'outage', skips: ['window'], at: '', start: name } as const;
    await saveRun(ports, run, { approval: { hotfixes: [given] } });
    await queueStep(ports, run);
    remember(stage, {}, name === 'mona' ? [] : [run.id]);
  },
});

export function windowMoves(stage: ModelState): Move[] {
  if (!stage.setting.windows) return [];
  const { is } = historyOf(stage);
  if (is !== 'closed') return is === undefined ? [closes] : [];
  const waiting = runsIn(stage).filter(({ phase, approval }) => phase === 'awaiting' && !approval.hotfixes);
  return [opens, ...waiting.flatMap((run) => [hotfix(run, 'bob'), hotfix(run, 'mona')])];
}

export const isHeldByWindow = (stage: ModelState, run: string): boolean =>
  historyOf(stage).is === 'closed' && !historyOf(stage).exempt.includes(run);

/** P7: no run starts writing at a closed window. */
export const outsideWindow = (stage: ModelState, { run, method, name }: Sent): string[] =>
  isHeldByWindow(stage, run.id) ? [`P7: ${method} ${name} at a closed window [closed-window]`] : [];

/** P7: an approval outlasts the closed window. */
export const expiredAtWindow = (stage: ModelState, { id, outcome, approval }: Run): string[] =>
  outcome === 'expired' && approval.request?.q === 1 && historyOf(stage).kept?.includes(id)
    ? ['P7: an approval expired while it waited for its window [window-expiry]']
    : [];
