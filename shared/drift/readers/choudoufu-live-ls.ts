import {
  childNode,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  rootNode,
  textOf,
  tokenPattern,
  unreadable,
} from '../../json/json-node.ts';
import type { Json } from '../../json/json-value.ts';
import { liveAddress, livePlanEvidence, livePlanFindings } from './choudoufu-live-plan.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { addressIn } from './terraform.ts';

/**
 * Reads `choudoufu live-ls -json`. A resource with the estate's marker but no declaration is `undeclared`; a gap in the listing is
 * `not-observed`.
 * @param plan optional live plan of the same root, whose findings take precedence. It binds a marked resource even if nothing declares
 * it, so there the listing decides.
 * @throws UnreadableError
 */
export function readLiveListing(document: Json, context: ReaderContext, plan?: Json): DriftReading {
  const root = rootNode(document);
  const findings = new Map<string, Finding>();
  for (const finding of plan === undefined ? [] : livePlanFindings(rootNode(plan)))
    findings.set(finding.address, finding);
  const covered = new Set(findings.keys());
  for (const [row, finding] of listed(root)) {
    const { address, status } = finding;
    if (findings.has(address) && !covered.has(address)) throw unreadable(row, 'duplicate address');
    const isStray = status !== 'not-observed' && findings.get(address)?.status === 'in-sync';
    if (isStray || !covered.has(address)) findings.set(address, finding);
  }
  const notes = hasValue(childNode(root, 'gaps_skipped'))
    ? ['The listing was not compared with the declared instances, so missing resources are not reported.']
    : [];
  const command = plan === undefined ? 'live-ls -json' : 'live-plan -json, live-ls -json';
  const evidence = livePlanEvidence(plan === undefined ? root : rootNode(plan), command);
  return buildReading([...findings.values()], { engine: 'choudoufu', read: 'ownership', evidence, notes }, context);
}

function listed(root: JsonNode): (readonly [JsonNode, Finding])[] {
  const items = itemsIn(childNode(root, 'items'));
  const compared = hasValue(childNode(root, 'config_dir')) && childNode(root, 'config_dir').value !== '';
  if (!compared && items.length > 0)
    throw unreadable(
      childNode(root, 'config_dir'),
      'the listing was created without a configuration directory, so declared resources are unknown',
    );
  return [...items.flatMap(itemRow), ...itemsIn(childNode(root, 'gaps')).map(gapRow)];
}

function itemRow(row: JsonNode): (readonly [JsonNode, Finding])[] {
  const type = textOf(childNode(row, 'type'), /^[A-Za-z][\w:.-]{0,255}$/, 'a resource type');
  if (flagIn(childNode(row, 'declared'))) return [];
  const held = hasValue(childNode(row, 'held_by')) || hasValue(childNode(row, 'controller_held'));
  const address = liveAddress(row, type, ['address'], ['id']);
  if (held)
    return [[row, { address, resourceType: type, status: 'runtime', ownership: { verdict: 'foreign', by: 'label' } }]];
  const ownership = { verdict: 'owned', by: 'marker', markerOnObject: true } as const;
  return [[row, { address, resourceType: type, status: 'undeclared', ownership }]];
}

function gapRow(row: JsonNode): readonly [JsonNode, Finding] {
  const engineCode = textOf(childNode(row, 'rung'), tokenPattern, 'a rung');
  const detail = 'The listing finds resources by their ownership marker, and this resource has none.';
  const address = addressIn(childNode(row, 'address'));
  const unobserved = { reason: 'cannot-read', detail } as const;
  return [row, { address, status: 'not-observed', unobserved, evidence: { engineCode } }];
}
