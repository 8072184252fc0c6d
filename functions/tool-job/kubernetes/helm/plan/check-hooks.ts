/** Before Helm runs a hook, it deletes the existing object of that name, even one that Lockkeeper would keep. */

import { addressOf, byAddress, isCrd, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { isNamespace, isVolume, reasonToKeep } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { Release } from '../release/release.ts';
import { isHook } from '../release/rendering.ts';
import type { Compared } from './compare.ts';

/** Call it for a plan with changes. @throws ToolFailed `plan-failed` */
export function rejectLossByHook(release: Release, { contents, hooks, objects }: Compared): void {
  const running = new Set(hooks.map(({ address }) => address));
  const deleting = byAddress(contents.hooks.filter((hook) => running.has(addressOf(hook)) && isDeletedByHelm(hook)));
  for (const { address, live } of objects) {
    const reason = live && deleting.has(address) ? reasonToSpare(release, live) : undefined;
    if (reason === undefined) continue;
    const message = `Helm would delete ${address} to run it as a hook, but ${reason}. Remove the hook annotation, or keep only \`pre-install\`.`;
    throw new ToolFailed({ cause: 'plan-failed', message: release.log.mask(message) });
  }
}

/** Without a policy, Helm uses `before-hook-creation`. It never deletes a CRD. */
function isDeletedByHelm(hook: KubeObject): boolean {
  const policy = hook.metadata.annotations?.['helm.sh/hook-delete-policy'];
  return !isCrd(hook) && (policy === undefined || /before-hook-creation|hook-succeeded|hook-failed/i.test(policy));
}

/** Charts commonly recreate a hook that has the `keep` annotation, so that counts only on an object that was no hook. */
function reasonToSpare({ cluster }: Release, live: KubeObject): string | undefined {
  if (isNamespace(live)) return 'that would delete everything in it';
  return isHook(live) && !isVolume(live) ? undefined : reasonToKeep(live, cluster);
}
