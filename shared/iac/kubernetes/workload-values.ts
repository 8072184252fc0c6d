/** Images and replica counts, which a plan shows unless the policy turns that off. */
import type { ShowPattern } from '../../drift/readers/parsing/show.ts';
import { formatAttributePath } from '../../json/attribute-path.ts';
import { isImagePath, isReplicasPath } from '../../model/iac/workload-paths.ts';
import { minSecretLength } from '../../redact/forms.ts';
import { redacted } from '../../redact/redactor.ts';
import { type AttributeDiff, attributeDiffs, type Mask, type ResourceValues } from '../diff/attributes.ts';

interface Disclosure {
  readonly show: readonly ShowPattern[];
  readonly mask: Mask;
}

/**
 * Adds one object's changed images and replica counts to what may be shown.
 * @param secrets those that the job was given.
 */
export function withWorkloadValues(
  { show, mask }: Disclosure,
  values: ResourceValues,
  secrets: readonly string[],
): Disclosure {
  const found = attributeDiffs(values, ['spec']).filter((leaf) => leaf.changed && isWorkloadValue(leaf));
  const images = new Set(found.flatMap(({ before, after }) => [before, after]));
  // Masking finds a secret as short as `v2` only where it is a whole value.
  const short = secrets.map((secret) => secret.trim()).filter(({ length }) => length > 0 && length < minSecretLength);
  const hasShortSecret = (image: string): boolean =>
    short.some((secret) => image.includes(secret)) || image.split(/[/:@]/).some((part) => mask(part) !== part);
  return {
    show: [...show, ...found.map(({ segments }) => ({ type: '*', segments }))],
    mask: (text) => (images.has(text) && hasShortSecret(text) ? redacted : mask(text)),
  };
}

/** Not a URL, which a custom resource's `image` may be, and which can hold a token. */
const imageReference = /^(?!.*\/\/)\w[\w.:/+-]*(?:@sha\d+:[\da-f]+)?$/;

function isWorkloadValue({ segments, before, after }: AttributeDiff): boolean {
  const path = formatAttributePath(segments);
  const present = [before, after].filter((value) => value !== undefined);
  if (isReplicasPath(path)) return present.every((value) => typeof value === 'number');
  return isImagePath(path) && present.every((value) => typeof value === 'string' && imageReference.test(value));
}
