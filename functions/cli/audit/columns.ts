import type { Cell } from './csv.ts';
import type { AuditChange, AuditDecision, AuditRecord } from './record.ts';

const list = (items: readonly string[] = []): string => [...new Set(items)].join('; ');

const decided = ({ decisions = [] }: AuditRecord, verdict: AuditDecision['verdict']): AuditDecision[] =>
  decisions.filter((decision) => decision.verdict === verdict);

/** `ada (github, on #42)`. */
function deciderText({ person, through, from, ci }: AuditDecision): string {
  const origin = from && (from.pullRequest === undefined ? `on run ${from.run}` : `on #${from.pullRequest}`);
  const how = [through, origin, ci && `${ci.role} reported by ${ci.host}, unverified`].filter(Boolean).join(', ');
  return how === '' ? person : `${person} (${how})`;
}

const deciders = (record: AuditRecord, verdict: AuditDecision['verdict']): string =>
  list(decided(record, verdict).map(deciderText));

const changeText = ({ line, action, resource, result }: AuditChange): string =>
  `${line === undefined ? '' : `${line}: `}${action} ${resource} (${result})`;

/** The CSV's columns, in order. Spreadsheets refer to them by position, so add new ones at the end. */
export const columns: Readonly<Record<string, (record: AuditRecord) => Cell>> = {
  time: ({ time }) => time,
  repository: ({ repository }) => repository,
  plan: ({ plan }) => plan,
  environment: ({ environment }) => environment,
  scope: ({ scope }) => scope,
  kind: ({ kind }) => kind,
  status: ({ status }) => status,
  commit: ({ commit }) => commit,
  run: ({ run }) => run,
  round: ({ round }) => round,
  triggered_by: ({ triggeredBy }) => triggeredBy,
  digest: ({ digest }) => digest,
  approved_by: (record) => deciders(record, 'approve'),
  rejected_by: (record) => deciders(record, 'reject'),
  rejection_reason: (record) => list(decided(record, 'reject').flatMap(({ reason }) => reason ?? [])),
  break_glass: ({ breakGlass }) => breakGlass,
  allowed_by_rules: ({ allowedBy }) => list(allowedBy),
  denied_by_rules: ({ denials }) => list(denials?.map(({ rule }) => rule)),
  hotfix_by: ({ hotfixes }) => list(hotfixes?.map(({ by }) => by)),
  hotfix_skipped: ({ hotfixes }) => list(hotfixes?.flatMap(({ skipped }) => skipped)),
  hotfix_reason: ({ hotfixes }) => list(hotfixes?.map(({ reason }) => reason)),
  upstream_receipt: ({ upstream }) => upstream?.receipt,
  changes: ({ changes }) => list(changes?.map(changeText)),
  error_code: ({ error }) => error?.code,
  error: ({ error }) => error?.message,
  receipt: ({ receipt }) => receipt,
  chain: ({ chain }) => chain,
  extent: ({ extent }) => extent,
  only: ({ selection }) => list(selection?.only),
  target: ({ selection }) => list(selection?.target),
  replace: ({ selection }) => list(selection?.replace),
  verifies: ({ verifies }) => verifies,
  dashboard_request: ({ dashboardRequest }) => dashboardRequest,
  through: ({ through }) => through,
  reason: ({ reason }) => reason,
  until: ({ until }) => until,
  hold: ({ hold }) => hold?.id,
  hold_cause: ({ hold }) => hold?.cause,
  hold_summary: ({ hold }) => hold?.summary,
  hold_authors: ({ hold }) => list(hold?.authors),
  hold_lifted_by: ({ hold }) => list(hold?.liftedBy),
  rollback_from: ({ rollback }) => rollback?.from.commit,
  rollback_included: ({ rollback }) => list(rollback?.include),
  rollback_stays: ({ rollback }) => list(rollback?.stays.map(({ line, reason }) => `${line} (${reason})`)),
};
