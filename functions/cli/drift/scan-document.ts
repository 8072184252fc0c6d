import { anyReader, type Reader, topicOfRun } from '../../../shared/advice/reader.ts';
import { problemSentences } from '../../../shared/advice/sentences.ts';
import { driftDocument } from '../../../shared/drift/format/document.ts';
import { type ReadDocument, readDocument } from '../../../shared/drift/format/read-document.ts';
import { codedError, LockkeeperError } from '../../../shared/errors/error.ts';
import { ReadRefused } from '../../../shared/iac/definition/refused-read.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import { phaseLabels } from '../../../shared/model/phase/phase.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { isGuardWarning } from '../../../shared/policy/guards/guard-warning.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { recordsOfLedger } from '../../../shared/reporting/drift/records-of-ledger.ts';
import { scanDocument } from '../../../shared/reporting/drift/scan-document.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import type { Findings, LineFinding } from '../../../shared/store/scans/findings.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import type { Store } from '../../queries/reader.ts';
import type { ScanOutcome } from '../backends/backend.ts';
import type { LocatedScope } from '../checkout/release.ts';
import { filterRecords } from './filter-records.ts';
import { assertKnownLine, type ReadRequest } from './read-request.ts';

/** Builds the drift document of a finished scan. @throws LockkeeperError if the scan read nothing; ReadRefused for an unknown line. */
export function documentOfScan(
  { run, findings }: ScanOutcome,
  request: ReadRequest,
  version: string,
  reader: Reader = anyReader,
): ReadDocument {
  const problem = findings?.problem ?? (findings ? undefined : run.progress.problem);
  if (problem) throw new LockkeeperError(problem);
  if (!findings)
    throw codedError(
      'NOT_FOUND',
      `Run ${run.id.slice(0, 12)} is ${run.outcome ?? phaseLabels[run.phase]} and has no scan results.`,
    );
  const document = withNotes(scanDocument(findings, version), run, findings, { ...reader, ...topicOfRun(run) });
  const records = filterRecords(document.records, request, { member: findings.plan, observedAt: findings.endedAt });
  // An installation reads the plan of the default branch, so its lines are known only now.
  const isLine = request.line === undefined || findings.lines.some(({ id }) => id === request.line);
  if (!isLine && !records.some((record) => document.records.includes(record)))
    throw new ReadRefused(
      'resource-unsupported',
      `${quoted(request.resource ?? '')} matches no line of ${quoted(findings.plan)} in ${findings.environment} at commit ${findings.commit.slice(0, 7)}.`,
    );
  // If every read failed, as with an expired credential, fail instead of appearing to report no drift.
  const failed = findings.lines.find((line) => line.failed)?.failed?.problem;
  if (failed && records.every(({ unobserved }) => unobserved?.reason === 'read-failed'))
    throw new LockkeeperError(failed);
  return records === document.records ? document : { ...document, ...driftDocument(records, version) };
}

/** After a failed plan, a stack's records come from its state, and none of them has the error. */
function fallbackNote({ id, looked, failed, stack }: LineFinding, reader: Reader): string[] {
  if (looked !== 'failed' || !failed || !stack?.toolScan?.records.length) return [];
  return [
    `The scan of stack ${quoted(id)} failed, so its drift is unknown: ${problemSentences(failed.problem, { ...reader, line: id })}`,
  ];
}

/** Adds notes about unchecked stacks, policy settings that had no effect, and a rollback. */
function withNotes(
  document: ReadDocument,
  { progress: { warnings = [] } }: Run,
  { lines, unmatched = [] }: Findings,
  reader: Reader,
): ReadDocument {
  const policyNotes = warnings
    .filter((one) => one.code === 'ROLLED_BACK' || (one.code === 'POLICY_DOUBTFUL' && !isGuardWarning(one)))
    .map(({ message }) => message);
  const unmatchedNotes = unmatched.map(
    (name) =>
      `${policyPath}: the \`drift.ignore\` entry ${quoted(name)} matches no resource key or name, so it has no effect.`,
  );
  const notes = [...lines.flatMap((line) => fallbackNote(line, reader)), ...policyNotes, ...unmatchedNotes];
  return notes.length === 0 ? document : { ...document, ...{ notes } };
}

/** Builds a drift document from the ledger and the plan file, without contacting a provider. */
export async function documentOfLedger(
  { table, clock }: Pick<Store, 'table' | 'clock'>,
  place: Pick<LocatedScope, 'plan' | 'key' | 'environment' | 'scope'>,
  { lines }: Pick<Plan, 'lines'>,
  request: ReadRequest,
  version: string,
): Promise<ReadDocument> {
  const { plan, environment, scope } = place;
  const ledger = await readLedger(table, place.key);
  const declared = lines.filter(({ environments }) => environments?.includes(environment) ?? true);
  assertKnownLine(request, [...declared, ...ledger.map(({ line }) => ({ id: line }))]);
  const observedAt = isoNow(clock);
  const records = recordsOfLedger({ plan, ledger, declared, observedAt });
  const by = { member: plan, lockkeeper: version };
  return readDocument(by, filterRecords(records, request, { member: plan, observedAt }), { environment, scope });
}
