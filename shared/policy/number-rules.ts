/** Rejects a `required` above the number of approvers, and a lease too short for the work it covers. */
import { quoted } from '../errors/quoted.ts';
import type { Add } from '../yaml/findings.ts';
import type { PositionOf } from '../yaml/place.ts';
import { durationMs, leasePattern } from './duration.ts';
import { type Selected, selected, selectedTexts } from './selected.ts';

type Root = Readonly<Record<string, unknown>>;

/** Minimum lease duration (P3), unless the installation's own lease is shorter. */
export const usualLeastLeaseMs = 5 * 60_000;

export function judgeNumbers(root: Root, positionOf: PositionOf, add: Add, leastLeaseMs: number): void {
  const refuse = ({ path }: Selected, message: string) =>
    add(() => ({ code: 'POLICY_INVALID', message: `${quoted(path.join('.'))}: ${message}`, at: positionOf(path) }));
  for (const { path } of selected(root, ['environments', '*'])) {
    const [required] = selected(root, [...path, 'required']);
    const can = mostThatCanBeHad(root, path);
    if (required !== undefined && can !== undefined && typeof required.value === 'number' && required.value > can)
      refuse(required, `only ${can === 1 ? 'one approver is' : `${can} approvers are`} listed: use ${can} or less, or add approvers`);
    for (const lease of selectedTexts(root, [...path, 'lease_ttl'])) {
      if (leasePattern.test(lease.value) && durationMs(lease.value) < leastLeaseMs)
        refuse(lease, `the lease is too short to cover a line’s retries: this installation requires \`${Math.ceil(leastLeaseMs / 1000)}s\` or more`);
    }
  }
}

/** Returns undefined if the file does not determine the count: it lists a team, or no users. */
function mostThatCanBeHad(root: Root, path: Selected['path']): number | undefined {
  const people = selectedTexts(root, [...path, 'approvers', '*', 'github']);
  const teams = selected(root, [...path, 'approvers', '*', 'team']);
  return people.length === 0 || teams.length > 0 ? undefined : new Set(people.map(({ value }) => value.toLowerCase())).size;
}
