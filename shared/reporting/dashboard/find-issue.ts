import type { DashboardPolicy } from '../../model/config/policy.ts';
import { rootPattern } from '../../model/dashboard/marker.ts';
import type { HostIssues, Issue, Repository } from '../../ports/code-host.ts';

export interface IssueLookup {
  readonly issues: HostIssues;
  readonly repository: Repository;
  readonly policy: DashboardPolicy;
  /** The stored issue number, if any. */
  readonly known?: number | undefined;
}

/**
 * Finds and reopens the dashboard issue. Prefers the stored number, then the oldest open dashboard, then the newest closed one. Closes
 * duplicates, because their checkboxes would be ignored.
 */
export async function findIssue({ issues, repository, policy, known }: IssueLookup): Promise<Issue | undefined> {
  const at = known === undefined ? undefined : await issues.read(repository, known);
  if (at) return ensureOpen(issues, repository, at);
  const all = await issues.find(repository, policy.label, rootPattern);
  const [first, ...others] = all.filter(({ open }) => open);
  for (const other of others) await issues.write(repository, other.number, { open: false });
  const found = first ?? all.toSorted((a, b) => b.number - a.number)[0];
  return found && ensureOpen(issues, repository, found);
}

/** Closing the issue does not disable the dashboard. Only policy does. */
async function ensureOpen(issues: HostIssues, repository: Repository, issue: Issue): Promise<Issue> {
  if (!issue.open) await issues.write(repository, issue.number, { open: true });
  return { ...issue, open: true };
}

export const createDashboardIssue = (
  { issues, repository, policy: { title, label } }: IssueLookup,
  body: string,
): Promise<Issue> => issues.create(repository, { title, label, body, marker: rootPattern });
