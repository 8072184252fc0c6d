import { type ReadDocument, readDocument } from '../../drift/format/read-document.ts';
import type { Findings } from '../../store/scans/findings.ts';
import { scopePath } from '../../table/keys.ts';
import { recordsOfFindings } from './records-of-findings.ts';

/** S3 key of a scan's drift document. */
export const scanDocumentKey = ({
  run,
  repository,
  plan,
  environment,
  scope,
  startedAt,
}: Omit<Findings, 'lines' | 'beside'>): string =>
  `drift/${scopePath({ repository: repository.id, plan, environment, scope })}/${startedAt}-${run.slice(0, 12)}.json`;

/** `findings` must already be masked. */
export function scanDocument(findings: Findings, lockkeeper?: string): ReadDocument {
  const { run, plan, environment, scope, commit } = findings;
  return readDocument({ member: plan, lockkeeper }, recordsOfFindings(findings), { environment, scope, commit, run });
}
