import { z } from 'zod';
import { LockkeeperError, orUndefined } from '../../errors/error.ts';
import { originalContext } from '../../model/kinds/resource.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Original } from '../../model/ledger/resource-entry.ts';
import type { Previous } from '../../model/op/resource.ts';
import { scalar } from '../../plan/value-forms.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { canDecrypt, encrypt, tryDecrypt } from '../../secrets/encryption.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import type { EvaluatedResource, InspectContext, Inspection } from '../inspect/ownership/context.ts';
import { toLookupTarget } from './intents.ts';

const previousSchema = z.object({ secret: z.string(), form: z.record(z.string(), scalar).optional() });

/**
 * Captures the value of a resource that Lockkeeper is about to overwrite for the first time: one that is adopted, or was recreated outside
 * Lockkeeper. The value is encrypted and stored with the intent, before the write. An existing capture always wins, so a retry never mistakes
 * our value for the original (P4).
 */
// mutation-point: original.capture
export function captureOriginal(
  job: Pick<InspectContext, 'ports' | 'op' | 'params'>,
  { reading }: Pick<Inspection, 'reading'>,
  resource: EvaluatedResource,
): Original | undefined {
  const { live, verdict, identity, change, ownership } = resource;
  if (!live || verdict.do !== 'update' || !takesOver(verdict, ownership.entry)) return undefined;
  const capture = (): Previous | undefined =>
    change.unrestorable ? undefined : job.op.capture?.(change.key, reading, job.params);
  // mutation-point: original.keep-first
  if (ownership.entry?.original?.id === live.id) return extended(job, ownership.entry, capture);
  const first = capture();
  const found = first && (job.op.extendOriginal?.(first, first, job.params) ?? first);
  if (found) job.ports.redactor.register(found.secret, `original value of ${change.label}`);
  const of = fingerprint(job.ports.keys.fingerprint, live.hash);
  return {
    id: live.id,
    of,
    ...(found ? { sealed: encrypt(job.ports.keys.sealing, JSON.stringify(found), originalContext(identity)) } : {}),
  };
}

/** Adds the fields that the line has gained since. An unreadable original stays as it is, and its removal reports that. */
function extended(
  { ports, op, params }: Pick<InspectContext, 'ports' | 'op' | 'params'>,
  entry: Entry,
  capture: () => Previous | undefined,
): Original | undefined {
  const { original } = entry;
  if (!original || !op.extendOriginal) return original;
  const [saved, current] = [orUndefined(() => decryptOriginal(ports, entry, original)), capture()];
  const whole = saved && current && op.extendOriginal(saved, current, params, toLookupTarget(entry));
  if (!whole) return original;
  ports.redactor.register(whole.secret, `original value of ${entry.label}`);
  return { ...original, sealed: encrypt(ports.keys.sealing, JSON.stringify(whole), originalContext(entry)) };
}

const takesOver = (
  verdict: Extract<EvaluatedResource['verdict'], { do: 'update' }>,
  entry: Entry | undefined,
): boolean =>
  verdict.adopts === true ||
  verdict.replaced === true ||
  (entry?.createdBy === 'adopted' && (entry.original !== undefined || entry.updatedBy === undefined));

/** Decrypts the original value and registers it for masking. Undefined if it could not be captured or its key is lost. @throws LockkeeperError SEAL_UNREADABLE. */
export function decryptOriginal(
  { keys, redactor }: Pick<WorkerPorts, 'keys' | 'redactor'>,
  entry: Entry,
  { sealed }: Original,
): Previous | undefined {
  if (sealed === undefined || !canDecrypt(keys.sealing, sealed)) return undefined;
  const text = tryDecrypt(keys.sealing, sealed, originalContext(entry));
  if (text === undefined)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: `The copy of that value in the line's ledger item is damaged.`,
      hint: 'Set the value by hand, or restore the item from a backup. Then remove the line again.',
    });
  const { data } = previousSchema.safeParse(JSON.parse(text));
  if (!data)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: `Cannot read the original value of ${entry.label}: it was encrypted by another version of Lockkeeper.`,
    });
  redactor.register(data.secret, `original value of ${entry.label}`);
  const { secret, form } = data;
  return { secret, ...(form ? { form } : {}) };
}
