/** How a worker tells a runner what a job needs, so that the job starts only when memory is free for it (P9). */
import { createHmac } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../json/canonical-json.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { type JobWeight, jobWeights, type MemoryNeed } from '../../ports/tool-runner.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';

const name = z.string().regex(/^[0-9a-f]{32}$/);

export const memoryNeed = z.object({
  weight: z.enum(jobWeights),
  own: name,
  alike: name,
  mayRunMore: z.literal(true).optional(),
}) satisfies z.ZodType<MemoryNeed>;

/** For a job that an earlier version has put on a build's list. */
export const unknownNeed = (token: string): MemoryNeed => ({ weight: 'heavy', own: token, alike: token });

/**
 * A job can overwrite the stored peaks whose names it knows. Those are keyed hashes, so it can mislead only jobs that trust the
 * same code.
 * @param own what tells the job from the others that are `alike`.
 */
export function memoryNeedOf(
  { key }: EncryptionKey,
  run: Run,
  { weight, own, alike }: { readonly weight: JobWeight; readonly own: string; readonly alike: string },
): MemoryNeed {
  const nameOf = (...parts: string[]): string =>
    createHmac('sha256', key)
      .update(canonicalJson(['lockkeeper memory', runScope(run), traitsOf(run).hasReadOnlyAccess, ...parts]))
      .digest('hex')
      .slice(0, 32);
  return { weight, own: nameOf(alike, own), alike: nameOf(alike) };
}
