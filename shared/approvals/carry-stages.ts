/**
 * A release applies a chain of stacks in stages, with one request for each. A merge preview shows all of them at once, so its approvals
 * count for each stage that has exactly the changes which it showed (P7).
 */

import { canonicalJson } from '../json/canonical-json.ts';
import type { Decision } from '../model/approval/decision.ts';
import type { CarrySource } from '../model/approval/review.ts';
import type { LineTerms, Terms } from '../model/approval/terms.ts';
import { isAppliedWhole } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { isReviewed, type RunWithRequest, runScope } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { isSameRequest } from '../store/approvals/carried-decisions.ts';
import { readDecisions } from '../store/approvals/decision.ts';
import { readStaleRecords } from '../store/approvals/stale-plans.ts';
import { readLedger } from '../store/ledger/ledger-line.ts';
import { readIntactRun } from '../store/runs/run-store.ts';
import { readTerms } from './plan-terms.ts';

/** The stacks that a later stage will plan. Approving this one applies nothing of them. */
export const laterStacks = (lines: readonly RunLine[]): ReadonlySet<string> =>
  new Set(
    lines.filter(({ spec, result }) => isAppliedWhole(spec) && result?.status === 'pending').map(({ spec }) => spec.id),
  );

/** Whether the preview showed everything that this stage would write. */
function isShown(shown: Terms, stage: Terms, later: ReadonlySet<string>): boolean {
  const lines = new Set(shown.lines.map(canonicalJson));
  // mutation-point: stage.same-effects
  const isCovered = (line: LineTerms): boolean => later.has(line.id) || lines.has(canonicalJson(line));
  return shown.settings === stage.settings && shown.tree === stage.tree && stage.lines.every(isCovered);
}

/** Whether a release's first request equals the preview, apart from the stacks that have to wait. */
export async function isFirstStageOf(
  ports: Pick<Ports, 'objects'>,
  preview: RunWithRequest,
  stage: Terms,
  later: ReadonlySet<string>,
): Promise<boolean> {
  const shown = later.size > 0 && isReviewed(preview) ? await readTerms(ports, preview) : undefined;
  if (!shown) return false;
  return isShown(shown, stage, later) && shown.lines.every(({ id }) => stage.lines.some((line) => line.id === id));
}

export interface EarlierStage {
  readonly source: CarrySource;
  readonly preview: RunWithRequest;
  /** The preview's approvals that the previous stage had. One that was withdrawn there stays withdrawn. */
  readonly approvals: readonly Decision[];
  readonly coversThisStage: boolean;
}

/** The previews whose approvals the run's previous request took. None if a plan of this run went stale, which always needs a new approval (I12). */
export async function previewsOfEarlierStage(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: RunWithRequest,
  stage: Terms,
  later: ReadonlySet<string>,
): Promise<EarlierStage[]> {
  const { carried, request } = run.approval;
  if (carried?.q !== request.q - 1) return [];
  const stops = await readStaleRecords(ports, run.id);
  const last = stops.at(-1);
  // mutation-point: stage.only-after-wait
  if (!last || !stops.every(({ waited }) => waited)) return [];
  const decisions = await readDecisions(ports.table, { run: run.id, q: carried.q, digest: last.approved });
  const ledger = await readLedger(ports.table, runScope(run));
  const written = ledger.filter(({ entries }) => entries.some(({ updatedBy }) => updatedBy === run.id));
  // mutation-point: stage.used-once
  const isRepeated = stage.lines.some(({ id }) => written.some(({ line }) => line === id));
  const found: EarlierStage[] = [];
  for (const source of carried.sources.filter(({ approves, pullRequest }) => approves && pullRequest !== undefined)) {
    const preview = await readIntactRun(ports.table, source.run);
    if (!preview || !isReviewed(preview)) continue;
    const shown = await readTerms(ports, preview);
    const approvals = decisions.filter(
      ({ verdict, from }) => verdict === 'approve' && from && isSameRequest(from, source),
    );
    const coversThisStage = shown !== undefined && !isRepeated && isShown(shown, stage, later);
    if (approvals.length > 0) found.push({ source, preview, approvals, coversThisStage });
  }
  return found;
}
