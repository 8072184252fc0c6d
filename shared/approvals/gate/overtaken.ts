/** No event tells an `apply` that its branch has moved on, as a push tells a release. */

import { findingsOf } from '../../model/approval/gate-findings.ts';
import { findPlanDocument } from '../../model/approval/plan-document.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { type RunWithRequest, requestKeyOf, runScope } from '../../model/run/run.ts';
import { hasBegun } from '../../model/run/run-approval.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writtenByLine } from '../../store/ledger/written-by.ts';
import { isOnBranch, otherTips } from '../../store/repositories/branch-order.ts';
import { linesUnlike } from './declared-values.ts';

export interface Overtaking {
  readonly tip: string;
  /**
   * Plan again and ask for approval instead of ending the run. The newer commit may not affect this run's stacks or commands,
   * and may start no run of its own, so ending this one could leave the change unreleased.
   */
  readonly asksAgain: boolean;
}

/**
 * The newer commit that may have taken back a change since it was planned, if the run would now write it by a rule or
 * after a wait. A commit that came through a chain keeps its turn.
 * @param hasWritten whether the run would leave half a release. One that a person approved then finishes.
 */
export async function overtakenBy(
  ports: Ports,
  run: RunWithRequest,
  hasWritten: boolean,
): Promise<Overtaking | undefined> {
  const { request, freeze, hotfixes } = run.approval;
  const keepsTurn = run.settings.promotion?.from !== undefined || hotfixes !== undefined;
  const { atTip, trailsTip, objection } = findingsOf(run.approval) ?? {};
  const wasLikeTip = atTip || (trailsTip && run.settings.ruled && objection === undefined);
  if (!wasLikeTip || keepsTurn || ports.codeHost.unverified) return undefined;
  const hasWaited = hasBegun(run) ? !hasWritten : freeze?.q === request.q;
  const isByPerson = await isApproved(ports, run);
  if (isByPerson && !hasWaited) return undefined;
  for (const tip of await otherTips(ports, run)) {
    if (!(await isOnBranch(ports, run, run.commit, tip))) continue;
    const { document } = await findPlanDocument(ports.objects, request.digest);
    const written = hasWritten ? writtenByLine(run.id, await readLedger(ports.table, runScope(run))) : undefined;
    const lines = document?.lines.filter(({ id }) => !written?.has(id)) ?? [];
    const unlike = await linesUnlike(ports, run, { lines }, tip);
    if (unlike.length === 0) continue;
    const isByRule = !isByPerson && run.settings.ruled === true;
    const isUnsure = unlike.every((line) => lineTraitsOf(opOf(ports, line)).runsFiles);
    return { tip, asksAgain: isByRule && isUnsure && tip === (await ports.codeHost.defaultTip(run.repository)) };
  }
  return undefined;
}

const isApproved = async ({ table }: Ports, run: RunWithRequest): Promise<boolean> =>
  (await readDecisions(table, requestKeyOf(run))).some(
    ({ verdict, ignored }) => verdict === 'approve' && ignored === undefined,
  );
