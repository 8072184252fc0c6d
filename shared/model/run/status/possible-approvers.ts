/** Who can still approve a request, for display. Decisions are checked against the current policy. */

import type { MissingApprovals } from '../../approval/approvals.ts';
import type { ReportedApprovalRequest } from '../report.ts';

export type AskedApprovals = Pick<
  ReportedApprovalRequest,
  'approvers' | 'barred' | 'required' | 'approvedBy' | 'waitsFor' | 'unreleased' | 'allowSelf'
>;

/** GitHub logins are case-insensitive. */
export const among = (logins: readonly string[], login: string): boolean =>
  logins.some((other) => other.toLowerCase() === login.toLowerCase());

/** The listed people and teams without those who are barred. Undefined if the policy lists none. */
export const candidatesOf = ({ approvers, barred = [] }: AskedApprovals): string[] | undefined =>
  approvers?.filter((name) => !among(barred, name));

/** The approvals that are missing, each with those who can still give it. */
export function stillNeeded(request: AskedApprovals): MissingApprovals[] {
  const { required = 1, approvedBy = [], barred = [], waitsFor } = request;
  const needed: readonly MissingApprovals[] = waitsFor ?? [{ missing: required - approvedBy.length }];
  return needed
    .filter(({ missing }) => missing > 0)
    .map((approvals) => {
      const approvers = (approvals.approvers ?? request.approvers)?.filter(
        (name) => !among([...barred, ...approvedBy], name),
      );
      return approvers ? { ...approvals, approvers } : approvals;
    });
}

/** Whether too few people are left to approve. A team is taken to have enough members. */
export function lacksApprovers(request: AskedApprovals): boolean {
  const { allowSelf, unreleased, approvedBy = [] } = request;
  // Every change needs an approver other than its authors.
  const changes = allowSelf || approvedBy.length > 0 ? [] : (unreleased?.changeAuthors ?? []);
  return stillNeeded(request).some(
    ({ missing, approvers }) =>
      approvers !== undefined &&
      !approvers.some((name) => name.startsWith('team ')) &&
      [[], ...changes].some((authors) => approvers.filter((name) => !among(authors, name)).length < missing),
  );
}
