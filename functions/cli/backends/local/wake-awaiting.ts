import { parseRun, type Run } from '../../../../shared/model/run/run.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { LastingSession, Store } from '../../model/session.ts';
import { type Patience, untilRest } from '../../runs/await-run.ts';
import { isAnswered, isOnItsWay } from '../../runs/decided-runs.ts';

/**
 * Wakes every run awaiting approval, because its state machine execution ended with the process that started it. Expired requests close,
 * requests lost in a crash are created, and decided runs resume. Waits for all of this, so that nothing is applied in the background of the
 * current command.
 * @param exceptDigest digest, or prefix, of the plan that this command is about to approve or reject.
 */
export async function wakeParked(sessions: LastingSession, patience: Patience, note: (text: string) => void, spared?: string): Promise<void> {
  const { store, holds } = sessions.current();
  if (!holds) return;
  const listed = await store.table.list({ index: 'due', partition: 'awaiting' });
  for (const { id } of listed.map(parseRun)) {
    const run = await readRun(store.table, id);
    if (run?.phase !== 'awaiting' || run.question === undefined) continue;
    const { digest, q, expiresAt } = run.question;
    const over = expiresAt <= store.clock.now();
    if (spared !== undefined && digest.startsWith(spared) && !over) continue;
    const goesOn = !over && (await isOnItsWay(store, run));
    if (over) note(await overText(store, run, digest));
    if (goesOn) note(goesOnText(run));
    await queueStep(store, run);
    await untilRest(sessions, id, patience, over || goesOn ? q : undefined);
  }
}

const goesOnText = ({ id, intent, environment, scope }: Run): string =>
  `Resuming run ${id.slice(0, 12)} (${intent} of ${environment}, ${scope}) first: it has a decision and is no longer blocked.`;

async function overText(store: Store, run: Run, digest: string): Promise<string> {
  const [plan, ofRun] = [digest.slice(0, 12), run.id.slice(0, 12)];
  if (await isAnswered(store, run)) return `Plan ${plan} of run ${ofRun} expired before the decision could take effect.`;
  return `Plan ${plan} of run ${ofRun} expired without approval.`;
}
