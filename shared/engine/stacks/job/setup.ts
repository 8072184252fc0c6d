import { decryptObject } from '../../../iac/jobs/encrypted-object.ts';
import { storeUserReadableObject, unwrapObjectKey } from '../../../iac/jobs/stored-object.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { EncryptedObjectRef, ToolWork } from '../../../model/iac/tool-work.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import { isRechecking } from '../../../model/run/run.ts';
import { canDecrypt } from '../../../secrets/encryption.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';

interface StackWithSetup {
  readonly stack: Pick<StackLine, 'setup' | 'cluster'>;
  readonly given: StackSettings;
  readonly isSavedApplied?: boolean;
}

/**
 * A job that repeats an approved plan takes the files that `setup` made for it, or its chart's rendering, because they
 * may never come out the same.
 */
export async function setupWork(
  { ports, run }: Pick<InspectContext, 'ports' | 'run'>,
  { stack: { setup, cluster }, given, isSavedApplied }: StackWithSetup,
  command: Pick<ToolWork, 'do' | 'approved'>,
): Promise<Pick<ToolWork, 'setup' | 'generatedBy'>> {
  if (!setup && !cluster?.chart) return {};
  const { saved } = given;
  const repeats = command.do !== 'apply' && (isRechecking(run) || isSavedApplied || command.approved !== undefined);
  const work = setup ? { setup: { text: setup.text, environment: { ...given.env, ...setup.environment } } } : {};
  if (!repeats || !saved || !canDecrypt(ports.keys.sealing, saved.sealed)) return work;
  const original = unwrapObjectKey(ports.keys, saved);
  const generatedBy = command.do === 'plan' ? await copyForPlanJob(ports, original) : original;
  return { ...work, ...definedFields({ generatedBy }) };
}

/**
 * The plan project's role cannot read saved plans (SEC-39), so the job gets a copy of this one beside its mailbox,
 * under a new key. Undefined if the plan is gone or altered.
 */
async function copyForPlanJob(
  { objects, keys, ids }: InspectContext['ports'],
  saved: EncryptedObjectRef,
): Promise<EncryptedObjectRef | undefined> {
  const stored = await objects?.get(saved.object);
  if (!objects || !stored) return undefined;
  let bytes: Buffer;
  try {
    bytes = decryptObject(stored.body, saved);
  } catch {
    return undefined;
  }
  const copy = await storeUserReadableObject({ objects, keys }, 'tools/plan/generated/', ids.fresh(), bytes);
  // The job verifies the copy against the approved hash.
  return { ...copy, sha256: saved.sha256 };
}
