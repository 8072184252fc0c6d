import {
  childNode,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  namePattern,
  rootNode,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
  versionPattern,
} from '../../json/json-node.ts';
import { type Json, memberOf } from '../../json/json-value.ts';
import type { Ownership, UnobservedReason } from '../format/record.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { addressIn } from './terraform.ts';

/**
 * Reads `choudoufu live-plan -json`, which binds declared instances to live objects and lists their owners and any other objects found.
 * @throws UnreadableError
 */
export function readLivePlan(document: Json, context: ReaderContext): DriftReading {
  const root = rootNode(document);
  const findings = livePlanFindings(root);
  const evidence = livePlanEvidence(root, 'live-plan -json');
  return buildReading(findings, { engine: 'choudoufu', read: 'ownership', evidence }, context);
}

export function livePlanEvidence(root: JsonNode, command: string): { tool: string; version?: string; command: string } {
  textOrNone(childNode(root, 'estate'), namePattern, 'the name of an estate');
  const release = ['choudoufu_version', 'upstream_version']
    .map((field) => textOrNone(childNode(root, field), versionPattern, 'a version'))
    .find((one) => one !== undefined);
  return { tool: 'choudoufu', ...(release === undefined ? {} : { version: release }), command: `choudoufu ${command}` };
}

/** Returns one finding per address. `unowned` and `adoptable` rows take precedence over `omissions`. */
export function livePlanFindings(root: JsonNode): Finding[] {
  for (const section of ['bound', 'omissions', 'unowned']) {
    if (!Object.hasOwn(mapIn(root), section))
      throw unreadable(childNode(root, section), 'a required section of the live plan is missing');
  }
  const findings = new Map<string, Finding>();
  const unclaimed = [
    ...itemsIn(childNode(root, 'unowned')).map(unownedRow),
    ...itemsIn(childNode(root, 'adoptable')).map(adoptableRow),
  ];
  for (const [place, finding] of unclaimed) addOnce(findings, place, finding);
  for (const row of itemsIn(childNode(root, 'bound'))) addOnce(findings, row, boundRow(row));
  const seen = new Set<string>();
  for (const row of itemsIn(childNode(root, 'omissions'))) {
    const address = addressIn(childNode(row, 'addr'));
    if (seen.has(address) || findings.get(address)?.status === 'in-sync') throw unreadable(row, 'duplicate address');
    seen.add(address);
    if (!findings.has(address)) findings.set(address, omission(row, address));
  }
  for (const row of itemsIn(childNode(root, 'foreign')))
    addOnce(findings, row, undeclaredFinding(row, 'undeclared', { verdict: 'foreign', by: 'marker' }));
  for (const row of itemsIn(childNode(root, 'controller_held')))
    addOnce(findings, row, undeclaredFinding(row, 'runtime', { verdict: 'foreign', by: 'label' }));
  return [...findings.values()];
}

function addOnce(findings: Map<string, Finding>, row: JsonNode, finding: Finding): void {
  if (findings.has(finding.address)) throw unreadable(row, 'duplicate address');
  findings.set(finding.address, finding);
}

const typeIn = (row: JsonNode): string => textOf(childNode(row, 'type'), /^[A-Za-z][\w:.-]{0,255}$/, 'a resource type');

const objectIn = (row: JsonNode) => ({ address: addressIn(childNode(row, 'addr')), resourceType: typeIn(row) });
const sources = ['marker', 'derived', 'record', 'cache'] as const;

function boundRow(row: JsonNode): Finding {
  const by = sources.find((one) => one === childNode(row, 'source').value);
  if (by === undefined) throw unreadable(childNode(row, 'source'), `expected one of ${sources.join(', ')}`);
  const ownership: Ownership = { verdict: 'owned', by, markerOnObject: by === 'marker' };
  return { ...objectIn(row), status: 'in-sync', ownership };
}

function unownedRow(row: JsonNode): readonly [JsonNode, Finding] {
  const holder = textOrNone(childNode(row, 'tofu_estate'), namePattern, 'the name of an estate');
  const adoptable = hasValue(childNode(row, 'adopt_tofu_estate')) && childNode(row, 'adopt_tofu_estate').value !== '';
  const ownership: Ownership =
    holder !== undefined
      ? { verdict: 'foreign', by: 'marker', markerOnObject: true, ownedBy: holder }
      : { verdict: adoptable ? 'adoptable' : 'unknown', by: 'marker', markerOnObject: false, adopt: adoptable };
  return [row, { ...objectIn(row), status: 'unclaimed', ownership, evidence: { engineCode: 'UNOWNED' } }];
}

/** A live object that choudoufu matched by content to a declaration without an identity. */
function adoptableRow(row: JsonNode): readonly [JsonNode, Finding] {
  const ownership: Ownership = { verdict: 'adoptable', by: 'derived', markerOnObject: false, adopt: true };
  return [row, { ...objectIn(row), status: 'unclaimed', ownership }];
}

/** Maps omission reasons to `not-observed` reasons. Only `ABSENT` means that the resource does not exist. */
const reasons: Readonly<Record<string, UnobservedReason>> = {
  VERIFIED_NOT_IMPORTABLE: 'read-failed',
  OUT_OF_SCOPE: 'filtered',
  NEEDS_DISCOVERY: 'not-reached',
  UNOWNED: 'read-failed',
};

function omission(row: JsonNode, address: string): Finding {
  const engineCode = textOf(childNode(row, 'reason'), tokenPattern, 'a reason');
  if (engineCode === 'ABSENT') return { address, status: 'pending', evidence: { engineCode } };
  const detail =
    engineCode === 'UNOWNED'
      ? 'The resource exists, but the live plan does not name its owner.'
      : 'choudoufu omitted this resource. See `evidence.engineCode` for the reason.';
  const reason = (Object.hasOwn(reasons, engineCode) ? reasons[engineCode] : undefined) ?? 'read-failed';
  return { address, status: 'not-observed', unobserved: { reason, detail }, evidence: { engineCode } };
}

function undeclaredFinding(row: JsonNode, status: 'undeclared' | 'runtime', ownership: Ownership): Finding {
  const type = typeIn(row);
  const address = liveAddress(row, type, ['addr'], ['identity', 'live_id', 'id']);
  return { address, resourceType: type, status, ownership };
}

/** Returns the address in a live object's marker, or else `<type>["<identity>"]`. */
export function liveAddress(row: JsonNode, type: string, addresses: string[], identities: string[]): string {
  const marked = addresses.map((field) => childNode(row, field)).find((place) => hasValue(place) && place.value !== '');
  if (marked !== undefined) return addressIn(marked);
  const field = identities.find((one) => memberOf(mapIn(row), one) !== undefined) ?? identities[0] ?? '';
  return `${type}[${JSON.stringify(textOf(childNode(row, field), namePattern, 'an identity'))}]`;
}
