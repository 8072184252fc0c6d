import { savedPlansPrefix, storeEncryptedObject } from '../../../iac/jobs/stored-object.ts';
import type { StackPlan } from '../../../model/iac/tool-work.ts';
import type { SavedPlanArtifact } from '../../../model/run/lines/stack-job.ts';
import { type ResolvedStack, requireToolPorts, type StackContext } from '../job/job.ts';
import { encryptPlannedSecrets } from './former-secrets.ts';

/** Undefined if the tool saved no plan. */
export async function storeSavedPlan(
  job: StackContext,
  resolved: ResolvedStack,
  { saved }: StackPlan,
): Promise<SavedPlanArtifact | undefined> {
  if (!saved) return undefined;
  const stored = await storeEncryptedObject(
    requireToolPorts(job.ports),
    `${savedPlansPrefix}${saved.sha256}/`,
    job.ports.ids.fresh(),
    Buffer.from(saved.bytes, 'base64'),
  );
  return { ...stored, ...encryptPlannedSecrets(job, resolved, stored) };
}
