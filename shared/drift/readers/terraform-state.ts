import { UnreadableError } from '../../json/input-bytes.ts';
import { childNode, hasValue, rootNode } from '../../json/json-node.ts';
import type { Json } from '../../json/json-value.ts';
import { createMasking } from '../format/masking.ts';
import type { Engine } from '../format/record.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { engineOf, evidenceOf, markState, objectsOfState } from './terraform.ts';

/**
 * Reads `terraform show -json` of a state. All resources are `recorded`, because a state describes neither live nor declared resources. Tested
 * against Terraform 1.11 and OpenTofu 1.12 recordings.
 * @throws UnreadableError
 */
export function readTerraformState(
  document: Json,
  context: ReaderContext,
  { engine: given }: { readonly engine?: Engine } = {},
): DriftReading {
  const root = rootNode(document);
  if (hasValue(childNode(root, 'resource_changes')) || hasValue(childNode(root, 'planned_values')))
    throw new UnreadableError('expected a state, but found a plan', { pointer: '' });
  const values = childNode(root, 'values');
  const objects = objectsOfState(values);
  const providers = objects
    .map(({ at }) => childNode(at, 'provider_name').value)
    .filter((name) => typeof name === 'string');
  const engine = engineOf(root, given, providers);
  const evidence = evidenceOf(root, engine, 'show -json');
  const masking = createMasking();
  markState(values, masking);
  const findings = objects.map(({ address, type }): Finding => ({ address, resourceType: type, status: 'recorded' }));
  return buildReading(findings, { engine, read: 'state', evidence, masking }, context);
}
