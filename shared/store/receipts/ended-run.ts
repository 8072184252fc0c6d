import { withSpelledHints } from '../../advice/report.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isReadOnly } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportJson } from '../../model/run/report-codec.ts';
import { type Run, runAddress } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { scopePath } from '../../table/keys.ts';
import { isoTime } from '../../time/timestamps.ts';
import type { Receipt } from './receipt.ts';

/** What the audit trail reads of a receipt, and all that it keeps of a run that has none. */
export type AuditedReport = RunReport & Pick<Receipt, 'triggeredBy' | 'localUser'>;

export const endedRunFolder = 'ended';

/**
 * Keeps the report of an apply or removal that ended without a receipt, such as a rejected one, for as long as the
 * receipts (P5). It stays outside the chain, because the run holds no lease. Call it before the run is saved as ended.
 * The first write wins.
 */
export async function storeEndedRun(
  { objects, redactor }: Pick<Ports, 'objects' | 'redactor'>,
  run: Run,
  report: RunReport,
): Promise<void> {
  if (!isAudited(run, report)) return;
  const { request } = run.approval;
  const record: AuditedReport = redactor.maskJson({
    ...(request && { approvalRequest: { digest: request.digest, expiresAt: isoTime(request.expiresAt) } }),
    ...report,
    ...definedFields({ triggeredBy: run.request.triggeredBy, localUser: run.request.options.localUser }),
  });
  const key = `receipts/${scopePath(runAddress(run))}/${endedRunFolder}/${run.id}-${report.round}.json`;
  await objects.put(key, reportJson(withSpelledHints(record)), { ifAbsent: true });
}

/** Leaves out runs that had nothing to do, and those that a newer commit replaced before anyone was asked. */
function isAudited(run: Run, { kind, status }: RunReport): boolean {
  if (isReadOnly(kind) || status === 'complete' || status === 'skipped') return false;
  return run.approval.request !== undefined || (status !== 'superseded' && status !== 'stale');
}
