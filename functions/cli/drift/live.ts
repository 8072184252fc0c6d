import { driftDocument } from '../../../shared/drift/format/document.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { quoted } from '../../../shared/errors/quoted.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { scanDocument } from '../../../shared/reporting/drift/scan-document.ts';
import type { Findings } from '../../../shared/store/scans/findings.ts';
import type { ScanOutcome } from '../backends/backend.ts';
import { only } from './filter-records.ts';
import type { ReadAsked } from './read-request.ts';

/**
 * The document of a scan that is over.
 *
 * @throws LockkeeperError with why nothing could be looked at.
 */
export function documentOfScan({ run, findings }: ScanOutcome, asked: ReadAsked, version: string): ReadDocument {
  const problem = findings?.problem ?? (findings ? undefined : run.problem);
  if (problem) throw new LockkeeperError(problem);
  if (!findings)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: `Run ${run.id.slice(0, 12)} is ${run.outcome ?? run.phase}, and left nothing that it found.` });
  const document = withNotes(scanDocument(findings, version), run, findings);
  const records = only(document.records, asked, { member: findings.plan, observedAt: findings.endedAt });
  // A dead credential or a provider that is away is no read: whoever asks for drift must not take it for none.
  const failed = findings.lines.find((line) => line.failed)?.failed?.problem;
  if (failed && records.every(({ unobserved }) => unobserved?.reason === 'read-failed')) throw new LockkeeperError(failed);
  return records === document.records ? document : { ...document, ...driftDocument(records, version) };
}

/** What policy says that came to nothing in this read. */
function withNotes(document: ReadDocument, { warnings = [] }: Run, { unmatched = [] }: Pick<Findings, 'unmatched'>): ReadDocument {
  const told = warnings.filter(({ code }) => code === 'POLICY_DOUBTFUL').map(({ message }) => message);
  const idle = unmatched.map(
    (name) => `${policyPath}: \`drift.ignore\` names the resource ${quoted(name)}, and no line has one of that key or name: nothing is ignored because of it.`,
  );
  const notes = [...told, ...idle];
  return notes.length === 0 ? document : { ...document, ...{ notes } };
}
