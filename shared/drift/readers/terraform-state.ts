import { createMasking } from '../masking.ts';
import type { Engine } from '../record.ts';
import type { Json } from './json.ts';
import { isThere, under, whole } from './place.ts';
import { type DriftReading, type Finding, type ReaderContext, readingOf } from './reading.ts';
import { engineOf, evidenceOf, markState, objectsOfState } from './terraform.ts';
import { UnreadableError } from './unreadable.ts';

/**
 * Reads `terraform show -json` of a state. All resources are `recorded`, because a state describes neither live nor declared resources. Tested
 * against Terraform 1.11 and OpenTofu 1.12 recordings.
 * @throws UnreadableError
 */
export function readTerraformState(document: Json, context: ReaderContext, { engine: given }: { readonly engine?: Engine } = {}): DriftReading {
  const root = whole(document);
  if (isThere(under(root, 'resource_changes')) || isThere(under(root, 'planned_values')))
    throw new UnreadableError('expected a state, but found a plan', { pointer: '' });
  const values = under(root, 'values');
  const objects = isThere(values) ? objectsOfState(values) : [];
  const engine = engineOf(root, given, providersOf(objects.map(({ at }) => under(at, 'provider_name').value)));
  const evidence = evidenceOf(root, engine, 'show -json');
  const masking = createMasking();
  if (isThere(values)) markState(values, masking);
  const findings = objects.map(({ address, type }): Finding => ({ address, resourceType: type, status: 'recorded' }));
  return readingOf(findings, { engine, read: 'state', evidence, masking }, context);
}

const providersOf = (names: readonly (Json | undefined)[]): string[] => names.filter((name) => typeof name === 'string');
