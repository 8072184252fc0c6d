/** Plans and makes the claims of `claimFields`. */

import {
  type ClaimRequest,
  claimFields,
  type FieldClaim,
} from '../../../../shared/iac/kubernetes/fields/field-claim.ts';
import { addressOf, byAddress, type KubeObject, serializeObjects } from '../../../../shared/iac/kubernetes/object.ts';
import { connectionProblem, obstacleIn, splitErrors } from '../../../../shared/iac/kubernetes/server-errors.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Kubectl } from './client.ts';
import { jsonPatch } from './conflicting-edits.ts';
import { inBatches, readObjects } from './read-objects.ts';

export interface PlannedClaim extends FieldClaim {
  readonly request: ClaimRequest;
  /** The server has accepted `result`, and added its defaults. */
  readonly isValidated: boolean;
}

/**
 * By address. Writes nothing. A dry run of the apply would not show what a claim removes, so the server checks the
 * estimate as a replacement.
 */
export async function planClaims(
  kubectl: Kubectl,
  requests: readonly ClaimRequest[],
  live: ReadonlyMap<string, KubeObject>,
): Promise<Map<string, PlannedClaim>> {
  const claims = requests.flatMap((request) => {
    const object = live.get(addressOf(request.desired));
    const claim = object && claimFields(object, request);
    return claim ? [{ ...claim, request }] : [];
  });
  const planned = new Map<string, PlannedClaim>();
  const smaller: ClaimRequest[] = [];
  await inBatches(claims, async (batch) => {
    const args = ['replace', '--dry-run=server', '--validate=false', '--filename=-', '--output=jsonpath={@}{"\\n"}'];
    const output = await kubectl.call(args, { input: serializeObjects(batch.map(({ result }) => result)) });
    if (connectionProblem(output.stderr)) throw kubectl.failure('finish the dry run', output);
    const lines = output.stdout.toString().split('\n').filter(Boolean);
    const stored = byAddress(lines.map((line) => parseJson(Buffer.from(line)) as KubeObject));
    kubectl.hideSecrets(stored.values());
    const isRejected = splitErrors(output.stderr).some((error) => !obstacleIn(error) && !error.includes('(Conflict)'));
    for (const claim of batch) {
      const result = stored.get(addressOf(claim.result));
      // The former tool has set a field that cannot be removed, such as a claim's storage class.
      if (!result && isRejected && claim.affectsContent && claim.request.takeover === 'whole')
        smaller.push({ ...claim.request, takeover: 'metadata' });
      else
        planned.set(addressOf(claim.result), {
          ...claim,
          result: result ?? claim.result,
          isValidated: result !== undefined,
        });
    }
  });
  return smaller.length === 0 ? planned : new Map([...planned, ...(await planClaims(kubectl, smaller, live))]);
}

const mostAttempts = 5;

/** Call it just before the apply. It changes no value, so a job may be killed between the two. @throws ToolFailed */
export async function makeClaims(
  { job, kubectl }: { readonly job: StackContext; readonly kubectl: Kubectl },
  claims: ReadonlyMap<string, PlannedClaim>,
): Promise<void> {
  for (const [address, { request }] of claims)
    for (let attempt = 1; ; attempt++) {
      const live = (await readObjects(kubectl, [request.desired])).live.get(address);
      const claim = live && claimFields(live, request);
      if (!claim) break;
      const output = await jsonPatch(job, kubectl, live, [
        { op: 'replace', path: '/metadata/resourceVersion', value: live.metadata['resourceVersion'] ?? '' },
        { op: 'add', path: '/metadata/managedFields', value: claim.managedFields },
      ]);
      if (output.exit === 0) break;
      if (attempt === mostAttempts || !output.stderr.includes('(Conflict)'))
        throw kubectl.failure(`take over the fields of ${job.log.mask(address)}`, output);
    }
}
