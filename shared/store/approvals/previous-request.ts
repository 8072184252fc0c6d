import type { ShownField } from '../../model/op/resource.ts';
import type { ChangedLiteral, LineReport, ReportedApprovalRequest, RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import type { Run, RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { olderAwaitingRun } from '../runs/open-runs.ts';
import { readApprovalRequest } from './approval-request.ts';

const maxListedLiterals = 20;

/**
 * Lists the plain-text plan values that changed since the previous approval request of this run, or of the run it supersedes. Other values are
 * known only by fingerprint and cannot be shown.
 */
export async function diffWithPreviousRequest(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: Run,
  lines: readonly LineReport[],
): Promise<ReportedApprovalRequest['earlier']> {
  const earlier = await findPreviousRequestReport(ports, run);
  const digest = earlier?.approvalRequest?.digest;
  if (!earlier || digest === undefined) return undefined;
  const literals = changedLiterals(earlier.lines, lines);
  return literals.length > 0 ? { digest, literals: literals.slice(0, maxListedLiterals) } : undefined;
}

async function findPreviousRequestReport(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: Run,
): Promise<RunReport | undefined> {
  const own = run.approval.request === undefined ? undefined : await readRequestReport(ports, run);
  if (own) return own;
  const older = await olderAwaitingRun(ports, run);
  return older && readRequestReport(ports, older);
}

/** What the approvers of a run's latest request were shown. The run may have ended since. */
export async function readShownReport(
  { objects, table }: Pick<Ports, 'objects' | 'table'>,
  { id, approval: { request }, progress }: RunWithRequest,
): Promise<RunReport | undefined> {
  const key = (await readApprovalRequest(table, request.digest, id, request.q))?.report ?? progress.report;
  const stored = key === undefined ? undefined : await objects.get(key);
  return stored && reportOfJson(stored.body);
}

/** Returns undefined unless the run's latest report is its approval request. */
async function readRequestReport(
  { objects }: Pick<Ports, 'objects'>,
  { progress, approval }: Run,
): Promise<RunReport | undefined> {
  const stored = progress.report === undefined ? undefined : await objects.get(progress.report);
  const found = stored && reportOfJson(stored.body);
  return found?.status === 'awaiting' && found.approvalRequest?.digest === approval.request?.digest ? found : undefined;
}

/** Lists attributes whose planned value differs between the two plans and is plain text in at least one. */
export function changedLiterals(earlier: readonly LineReport[], now: readonly LineReport[]): ChangedLiteral[] {
  const fields = new Map(
    earlier.flatMap(({ id, changes }) =>
      changes.flatMap(({ key, fields }) => fields.map((field) => [fieldKey(id, key, field), field])),
    ),
  );
  return now.flatMap(({ id, changes }) =>
    changes.flatMap(({ key, label, fields: wanted }) =>
      wanted.flatMap((field): ChangedLiteral[] => {
        const before = fields.get(fieldKey(id, key, field))?.after;
        const { path, after } = field;
        if (
          !before ||
          (before.state !== 'literal' && after.state !== 'literal') ||
          JSON.stringify(before) === JSON.stringify(after)
        )
          return [];
        return [{ line: id, label, path, before, after }];
      }),
    ),
  );
}

const fieldKey = (line: string, key: string, { path }: ShownField): string => JSON.stringify([line, key, path]);
