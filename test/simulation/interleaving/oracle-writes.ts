/** Every provider write must have been requested, approved or pushed. */

import { createHash } from 'node:crypto';
import type { Effect } from '../../../shared/model/approval/effect.ts';
import { findEffects, type PlanDocument } from '../../../shared/model/approval/plan-document.ts';
import { dashboardRequestOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { AsOf } from '../../../shared/model/scan/scan-options.ts';
import { fingerprint } from '../../../shared/secrets/fingerprint.ts';
import { rowCodec } from '../../../shared/store/dashboard/codec.ts';
import type { Row } from '../../../shared/store/dashboard/row.ts';
import { stackKeys } from '../../support/ports/test-keys.ts';
import { runsOf, type Sent } from './dashboard-fixture.ts';
import type { InterleavingState } from './state.ts';

export async function wrongWrites({ house }: InterleavingState): Promise<string[]> {
  const runs = new Map(runsOf(house.harness).map((run) => [run.id, run]));
  const broken: string[] = [];
  for (const one of house.sent.slice(house.sentBefore)) {
    const why = await whyWrong(house.harness, runs.get(one.run), one);
    if (why !== undefined)
      broken.push(`${why}: run ${one.run.slice(0, 8)} sent ${one.method} ${one.name}: ${one.from} → ${one.value}`);
  }
  return broken;
}

type Bench = InterleavingState['house']['harness'];

async function whyWrong(harness: Bench, run: Run | undefined, one: Sent): Promise<string | undefined> {
  if (!run) return 'a write of no run (I11)';
  if (run.kind === 'drift' || run.kind === 'plan') return 'a run that only looks wrote (I4)';
  if (one.method === 'PATCH' && one.from === one.value) return 'applied twice (I10)';
  if (run.phase === 'rolling-back' || run.outcome === 'failed') return undefined;
  const dashboardRequest = dashboardRequestOf(run);
  if (dashboardRequest && !isAmong(one, await effectsOf(harness, dashboardRequest.digest, one.line)))
    return '[unapproved-effect] not among what was ticked (I7)';
  if (!run.settings.gated || !run.approval.consumed?.decisions.length)
    return run.environment === 'production' ? '[unapproved-effect] nobody decided (I7)' : undefined;
  const body = harness.bucket.bodies(`plans/${run.approval.consumed.digest}.json`).at(-1);
  const document = body === undefined ? undefined : (JSON.parse(body) as PlanDocument);
  const asked = document?.lines.find(({ id }) => id === one.line)?.effects ?? [];
  return isAmong(one, asked) ? undefined : '[unapproved-effect] not among what was decided (I7)';
}

const effectsOf = async (harness: Bench, digest: string, line: string): Promise<readonly Effect[]> =>
  (await findEffects(harness.bucket.objects, digest)).find(({ id }) => id === line)?.effects ?? [];

/** Whether the write matches an effect in resource, old value and new value. */
function isAmong({ method, name, from, value }: Sent, effects: readonly Effect[]): boolean {
  const action = method === 'POST' ? 'create' : method === 'PATCH' ? 'update' : 'delete';
  return effects.some(
    (one) =>
      one.action === action &&
      (JSON.parse(one.address) as unknown[])[2] === `thing:${name}` &&
      same(one.before, from) &&
      (action === 'delete' || same(one.after, value)),
  );
}

const same = (shown: Effect['before'], text: string | undefined): boolean =>
  JSON.stringify(shown) === JSON.stringify(text === undefined ? undefined : of(text));
const of = (text: string) => fingerprint(stackKeys.fingerprint, createHash('sha256').update(text).digest('hex'));

/** An older observation must never replace a newer one in a row. */
export function regressedRows({ house: { harness } }: InterleavingState): string[] {
  const seen = new Map<string, Row['lastRead']>();
  return harness.memory.writes.flatMap(({ key, change, applied }) => {
    if (!applied || !key.sk.startsWith('ROW#') || !('put' in change)) return [];
    const now = rowCodec.decode(change.put).lastRead;
    const before = seen.get(key.sk);
    seen.set(key.sk, now);
    return before && (!now || isBefore(now.asOf, before.asOf))
      ? [
          `[row-regressed] an older fact: ${key.sk} went from ${JSON.stringify(before.asOf)} back to ${JSON.stringify(now?.asOf)}`,
        ]
      : [];
  });
}

const isBefore = (a: AsOf, b: AsOf): boolean => (a.fence === b.fence ? a.at < b.at : a.fence < b.fence);
