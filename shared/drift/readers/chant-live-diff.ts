import { parseAttributePath } from '../../json/attribute-path.ts';
import {
  childNode,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  namePattern,
  optionalChild,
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
 * read of properties. In a diff of several stacks, addresses are `<stack>/<name>`.
 * @throws UnreadableError
 */
export function readLiveDiff(document: Json, context: ReaderContext): DriftReading {
  const root = rootNode(document);
  const ofStacks = membersIn(childNode(root, 'stacks')).flatMap(([name, lexicons]) => {
    const stack = textOf({ ...lexicons, value: name }, namePattern, 'the name of a stack');
    return stackFindings(lexicons, context).map((finding) => ({ ...finding, address: `${stack}/${finding.address}` }));
  });
  const findings = [...stackFindings(childNode(root, 'lexicons'), context), ...ofStacks];
  if (new Set(findings.map(({ address }) => address)).size < findings.length)
    throw unreadable(childNode(root, 'stacks'), 'two entities have the same address');
  const evidence = { tool: 'chant', command: 'chant lifecycle diff --live --json' };
  return buildReading(findings, { engine: 'chant', read: 'live-read', evidence }, context);
}

function stackFindings(lexicons: JsonNode, disclosure: Disclosure): Finding[] {
  const findings = new Map<string, Finding>();
  for (const [, lexicon] of membersIn(lexicons)) {
    const shallow = resourceFindings(lexicon, disclosure);
    const deep = childNode(lexicon, 'deep');
    for (const [address, finding] of hasValue(deep) ? mergeDeepRead(shallow, deep, disclosure) : shallow) {
      if (findings.has(address)) throw unreadable(lexicon, 'the same entity name appears in two lexicons');
      findings.set(address, finding);
    }
  }
  // An artifact's name is unique only among the artifacts of its lexicon.
  for (const [name, lexicon] of membersIn(lexicons)) {
    for (const finding of artifactFindings(lexicon, disclosure)) {
      let { address } = finding;
      while (findings.has(address)) address = `${nameIn({ ...lexicon, value: name })}:${address}`;
      findings.set(address, { ...finding, address });
    }
  }
  return [...findings.values()];
}

/** Artifacts, such as Helm releases, have no declaration. chant compares them with its last snapshot. */
function artifactFindings(lexicon: JsonNode, disclosure: Disclosure): Finding[] {
  const list = (name: string): readonly JsonNode[] => itemsIn(optionalChild(childNode(lexicon, 'artifacts'), name));
  const named = (name: string, status: Finding['status']): Finding[] =>
    list(name)
      .map(nameIn)
      .map((address) => ({ address, ...typeIn(childNode(lexicon, 'observedArtifacts'), address), status }));
  return [
    ...named('removed', 'missing'),
    ...list('changed').map((row) => driftedRow(row, disclosure)),
    ...named('added', 'undeclared'),
    ...named('unchanged', 'in-sync'),
  ];
}

function typeIn(observed: JsonNode, entity: string): { readonly resourceType?: string } {
  const value = hasValue(observed) ? memberOf(mapIn(observed), entity) : undefined;
  const type = textOrNone(
    optionalChild({ value, pointer: `${observed.pointer}/(member)` }, 'type'),
    typeForm,
    'a type',
  );
  return type === undefined ? {} : { resourceType: type };
}

/** If an entity appears in several of a lexicon's lists, the first list below determines its status. */
function resourceFindings(lexicon: JsonNode, disclosure: Disclosure): Map<string, Finding> {
  const list = (name: string): readonly JsonNode[] => itemsIn(optionalChild(childNode(lexicon, 'resources'), name));
  const typeOf = (entity: string) => typeIn(childNode(lexicon, 'observed'), entity);
  const found = new Map<string, Finding>();
  const put = (finding: Finding): void => void (found.has(finding.address) || found.set(finding.address, finding));
  const names = (name: string): string[] => list(name).map(nameIn);
  for (const row of list('unobserved')) put(unobservedRow(row));
  for (const row of list('runtimeChildren')) put({ ...entityRow(row), status: 'runtime' });
  for (const address of names('orphan')) put({ address, ...typeOf(address), status: 'undeclared' });
  for (const address of names('disappeared')) put({ address, status: 'missing' });
  for (const address of names('missing')) put({ address, status: 'pending' });
  for (const row of list('driftedSinceSnapshot')) put(driftedRow(row, disclosure));
  for (const address of [...names('newlyObserved'), ...names('unchanged')])
    put({ address, ...typeOf(address), status: 'in-sync' });
  for (const [name, row] of membersIn(childNode(lexicon, 'unobserved')))
    put({ address: nameIn({ ...row, value: name }), status: 'not-observed', ...unobservedOf(row) });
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
    ...(path.includes('[#') && { written: path }),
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
  for (const address of itemsIn(childNode(deep, 'undeclaredEntities')).map(nameIn))
    if (!merged.has(address)) merged.set(address, { address, status: 'undeclared' });
  return merged;
}
