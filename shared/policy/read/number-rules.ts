/** Rejects a `required` above the number of approvers, and a lease too short for the work it covers. */

import { durationMs, leasePattern } from '../schema/fields.ts';
import { countApprovers, type PolicyCheck, selectStrings, selectValues } from './policy-check.ts';

/** Minimum lease duration (P3), unless the installation's own lease is shorter. */
export const defaultMinLeaseMs = 5 * 60_000;

export function validateNumbers({ root, refuse }: PolicyCheck, leastLeaseMs: number): void {
  for (const { path } of selectValues(root, ['environments', '*'])) {
    const [required] = selectValues(root, [...path, 'required']);
    const approverCount = countApprovers(root, path);
    if (approverCount !== undefined && typeof required?.value === 'number' && required.value > approverCount)
      refuse(
        required.path,
        `only ${approverCount === 1 ? 'one approver is' : `${approverCount} approvers are`} listed: use ${approverCount} or less, or add approvers`,
      );
    for (const lease of selectStrings(root, [...path, 'lease_ttl'])) {
      if (leasePattern.test(lease.value) && durationMs(lease.value) < leastLeaseMs)
        refuse(
          lease.path,
          `the lease is too short to cover a line’s retries: this installation requires \`${Math.ceil(leastLeaseMs / 1000)}s\` or more`,
        );
    }
  }
}
