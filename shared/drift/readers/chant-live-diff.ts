import { parseAttributePath } from '../../json/attribute-path.ts';
import {
  childNode,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  namePattern,
  rootNode,
  textIn,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
} from '../../json/json-node.ts';
import { type Json, memberOf } from '../../json/json-value.ts';
import type { Unobserved, UnobservedReason } from '../format/record.ts';
import { attributesOf, attributesOr, type Disclosure, type MarkedDifference } from './parsing/disclose.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';

/**
 * Reads `chant lifecycle diff <env> --live --json`, which compares live, snapshot and declared resources per lexicon, optionally with a deep
 * read of properties. Based on chant's documentation; not tested against real output.
 * @throws UnreadableError
 */
export function readLiveDiff(document: Json, context: ReaderContext): DriftReading {
  const root = rootNode(document);
  const findings = new Map<string, Finding>();
  for (const [, lexicon] of membersIn(childNode(root, 'lexicons'))) {
    const shallow = hasValue(childNode(lexicon, 'resources')) ? resourceFindings(lexicon, context) : new Map();
    const deep = childNode(lexicon, 'deep');
    const merged = hasValue(deep) ? mergeDeepRead(shallow, deep, context) : shallow;
    for (const [address, finding] of merged) {
      if (findings.has(address)) throw unreadable(lexicon, 'the same entity name appears in two lexicons');
      findings.set(address, finding);
    }
  }
  const evidence = { tool: 'chant', command: 'chant lifecycle diff --live --json' };
  return buildReading([...findings.values()], { engine: 'chant', read: 'live-read', evidence }, context);
}

/** If an entity appears in several of a lexicon's lists, the first list below determines its status. */
function resourceFindings(lexicon: JsonNode, disclosure: Disclosure): Map<string, Finding> {
  const lists = childNode(lexicon, 'resources');
  const observed = childNode(lexicon, 'observed');
  const typeOf = (entity: string): { readonly resourceType?: string } => {
    const one = hasValue(observed) ? memberOf(mapIn(observed), entity) : undefined;
    const type =
      one === undefined
        ? undefined
        : textOrNone(childNode({ value: one, pointer: `${observed.pointer}/(member)` }, 'type'), typeForm, 'a type');
    return type === undefined ? {} : { resourceType: type };
  };
  const found = new Map<string, Finding>();
  const put = (finding: Finding): void => void (found.has(finding.address) || found.set(finding.address, finding));
  const names = (list: string): string[] => itemsIn(childNode(lists, list)).map(nameIn);
  for (const row of itemsIn(childNode(lists, 'unobserved'))) put(unobservedRow(row));
  for (const row of itemsIn(childNode(lists, 'runtimeChildren'))) put({ ...entityRow(row), status: 'runtime' });
  for (const address of names('orphan')) put({ address, ...typeOf(address), status: 'undeclared' });
  for (const address of names('disappeared')) put({ address, status: 'missing' });
  for (const address of names('missing')) put({ address, status: 'pending' });
  for (const row of itemsIn(childNode(lists, 'driftedSinceSnapshot'))) put(driftedRow(row, disclosure));
  for (const address of [...names('newlyObserved'), ...names('unchanged')])
    put({ address, ...typeOf(address), status: 'in-sync' });
  return found;
}

const typeForm = /^[^\s\p{Cc}\p{Cs}]{1,256}$/u;
const nameIn = (place: JsonNode): string => textOf(place, namePattern, 'the name of an entity');

function entityRow(row: JsonNode): { readonly address: string; readonly resourceType?: string } {
  const type = textOrNone(childNode(row, 'type'), typeForm, 'a type');
  return { address: nameIn(childNode(row, 'name')), ...(type === undefined ? {} : { resourceType: type }) };
}

/** Maps chant's reasons to Lockkeeper's. All others become `read-failed`. */
const reasons: Readonly<Record<string, UnobservedReason>> = {
  'not-reached': 'not-reached',
  filtered: 'filtered',
  'read-failed': 'read-failed',
  'no-credentials': 'no-credentials',
  'no-binding': 'no-binding',
  'unsupported-kind': 'unsupported-kind',
  'no-reader': 'cannot-read',
  unsupported: 'cannot-read',
};

/** Drops chant's free-text detail, which may contain secrets. */
export function unobservedOf(place: JsonNode): {
  readonly unobserved: Unobserved;
  readonly evidence: { readonly engineCode: string };
} {
  const engineCode = textOf(childNode(place, 'reason'), tokenPattern, 'a reason');
  return {
    unobserved: { reason: (Object.hasOwn(reasons, engineCode) ? reasons[engineCode] : undefined) ?? 'read-failed' },
    evidence: { engineCode },
  };
}

const unobservedRow = (row: JsonNode): Finding => ({ ...entityRow(row), status: 'not-observed', ...unobservedOf(row) });

function driftedRow(row: JsonNode, disclosure: Disclosure): Finding {
  const entity = entityRow(row);
  const changes = itemsIn(childNode(row, 'changes')).map((change) => differs(change, 'oldValue', 'newValue'));
  return drifted(entity, changes, disclosure);
}

function differs(change: JsonNode, before: string, after: string): MarkedDifference {
  const path = textIn(childNode(change, 'path'));
  return {
    segments: parseAttributePath(path) ?? [path],
    before: childNode(change, before).value,
    after: childNode(change, after).value,
  };
}

function drifted(entity: ReturnType<typeof entityRow>, changes: MarkedDifference[], disclosure: Disclosure): Finding {
  const attributes = attributesOf(changes, entity.resourceType, disclosure);
  return {
    ...entity,
    status: 'drifted',
    ...attributesOr(attributes, 'chant reports drift but names no changed property.'),
  };
}

/** A changed or missing property marks a present resource as drifted. Unreadable properties leave its status unchanged. */
function mergeDeepRead(
  shallow: ReadonlyMap<string, Finding>,
  deep: JsonNode,
  disclosure: Disclosure,
): Map<string, Finding> {
  const merged = new Map(shallow);
  for (const row of itemsIn(childNode(deep, 'drifted'))) {
    const entity = entityRow(row);
    // Undeclared properties are managed by the cloud provider and are not drift.
    const changes = itemsIn(childNode(row, 'changes')).filter(
      (change) => childNode(change, 'kind').value !== 'undeclared',
    );
    const existing = merged.get(entity.address);
    const isPresent = existing === undefined || existing.status === 'in-sync' || existing.status === 'drifted';
    if (changes.length === 0 || !isPresent) continue;
    const differences = changes.map((change) => differs(change, 'declared', 'live'));
    merged.set(entity.address, drifted(entity, differences, disclosure));
  }
  for (const row of itemsIn(childNode(deep, 'unobserved'))) {
    const { address } = entityRow(row);
    const existing = merged.get(address);
    const { unobserved, evidence } = unobservedOf(row);
    if (existing?.status === 'in-sync' || existing?.status === 'drifted')
      merged.set(address, { ...existing, attributesUnobserved: unobserved });
    else if (existing === undefined)
      merged.set(address, { ...entityRow(row), status: 'not-observed', unobserved, evidence });
  }
  return merged;
}
