import { findingsOf } from '../../model/approval/gate-findings.ts';
import { findPlanDocument } from '../../model/approval/plan-document.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { valuesOfRun } from './declared-values.ts';
import { holdsOfRun, isHeldBy, releasesCommit } from './holds-of-run.ts';
import { refusing } from './refused-values.ts';

/**
 * Whether somebody has said "no" since the request was made: by a hold that binds the run, or by rejecting one of its
 * values elsewhere, such as on another branch.
 */
export async function isOpposedSinceRequest(ports: Ports, run: RunWithRequest): Promise<boolean> {
  const holds = await holdsOfRun(ports.table, run);
  if (await isHeldBy(ports.table, run, holds)) return true;
  const findings = releasesCommit(run) ? findingsOf(run.approval) : undefined;
  const newer = holds.filter(({ at, refused }) => findings && refused.length > 0 && at > (findings.lastHoldAt ?? ''));
  const { document } = newer.length === 0 ? {} : await findPlanDocument(ports.objects, run.approval.request.digest);
  if (!document) return false;
  const values = await valuesOfRun(ports, run, document, ports.codeHost.unverified ? [] : newer);
  return refusing(newer, values).length > 0;
}
