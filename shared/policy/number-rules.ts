/** Rejects a `required` above the number of approvers, and a lease too short for the work it covers. */

import type { Problem } from '../errors/error.ts';
import { isPlainMap } from '../json/json-value.ts';
import { roleTimeLimitMs } from '../model/iac/role-time-limit.ts';
import { quoted } from '../text/quoted.ts';
import type { PositionOf } from '../yaml/path.ts';
import type { AddProblem } from '../yaml/problem-collector.ts';
import { durationMs, leasePattern } from './schema/duration.ts';
import { type PathMatch, selectStrings, selectValues } from './select.ts';

type Root = Readonly<Record<string, unknown>>;

/** Minimum lease duration (P3), unless the installation's own lease is shorter. */
export const defaultMinLeaseMs = 5 * 60_000;

export function validateNumbers(root: Root, positionOf: PositionOf, add: AddProblem, leastLeaseMs: number): void {
  const refuse = ({ path }: PathMatch, message: string) =>
    add(() => ({ code: 'POLICY_INVALID', message: `${quoted(path.join('.'))}: ${message}`, at: positionOf(path) }));
  for (const { path } of selectValues(root, ['environments', '*'])) {
    const [required] = selectValues(root, [...path, 'required']);
    const approverCount = countApprovers(root, path);
    if (approverCount !== undefined && typeof required?.value === 'number' && required.value > approverCount)
      refuse(
        required,
        `only ${approverCount === 1 ? 'one approver is' : `${approverCount} approvers are`} listed: use ${approverCount} or less, or add approvers`,
      );
    for (const lease of selectStrings(root, [...path, 'lease_ttl'])) {
      if (leasePattern.test(lease.value) && durationMs(lease.value) < leastLeaseMs)
        refuse(
          lease,
          `the lease is too short to cover a line’s retries: this installation requires \`${Math.ceil(leastLeaseMs / 1000)}s\` or more`,
        );
    }
  }
}

/** Returns undefined if the file does not determine the count: it lists a team, or no users. */
function countApprovers(root: Root, path: PathMatch['path']): number | undefined {
  const people = selectStrings(root, [...path, 'approvers', '*', 'github']);
  const teams = selectValues(root, [...path, 'approvers', '*', 'team']);
  return people.length === 0 || teams.length > 0
    ? undefined
    : new Set(people.map(({ value }) => value.toLowerCase())).size;
}

/** Warns about a `time_limit` that a role's credentials would not outlast. */
export function timeLimitWarnings(root: Readonly<Record<string, unknown>>, positionOf: PositionOf): Problem[] {
  return selectValues(root, ['environments', '*', 'stacks']).flatMap(({ value, path }): Problem[] => {
    const isCapped =
      isPlainMap(value) &&
      (value['plan_role'] ?? value['apply_role']) &&
      durationMs(String(value['time_limit'])) > roleTimeLimitMs;
    const message = `under a role the tool is interrupted after ${roleTimeLimitMs / 60_000} minutes, before its credentials expire: lower \`time_limit\``;
    return isCapped ? [{ code: 'POLICY_DOUBTFUL', message, at: positionOf([...path, 'time_limit']) }] : [];
  });
}
