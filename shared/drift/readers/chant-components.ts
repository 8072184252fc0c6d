import {
  childNode,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  namePattern,
  rootNode,
  textOf,
  tokenPattern,
  unreadable,
} from '../../json/json-node.ts';
import { isList, type Json } from '../../json/json-value.ts';
import { unobservedOf } from './chant-live-diff.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';

/**
 * Reads `chant components status <env> --live --json`, which compares each component's recorded release with live state. It is a list, or
 * a map with `rows` if `--compare-to` was given. Without `<env>`, it covers every environment, and addresses are `<env>/<component>`.
 * @throws UnreadableError
 */
export function readComponentStatus(document: Json, context: ReaderContext): DriftReading {
  const root = rootNode(document);
  const rows = itemsIn(isList(document) ? root : childNode(root, 'rows'));
  const hasSeveral = isList(document) && new Set(rows.map((row) => childNode(row, 'env').value)).size > 1;
  const seen = new Set<string>();
  const findings = rows.map((row) => {
    const name = textOf(childNode(row, 'component'), namePattern, 'the name of a component');
    const address = hasSeveral ? `${textOf(childNode(row, 'env'), namePattern, 'an environment')}/${name}` : name;
    if (seen.has(address)) throw unreadable(row, 'duplicate component');
    seen.add(address);
    return componentOf(row, address);
  });
  const evidence = { tool: 'chant', command: 'chant components status --live --json' };
  return buildReading(findings, { engine: 'chant', read: 'live-read', evidence }, context);
}

const noAttributes = {
  reason: 'cannot-read',
  detail: 'chant reports whether a component exists, but not its attributes.',
} as const;
const notRequested = { reason: 'filtered', detail: 'Live state was not requested.' } as const;

function componentOf(row: JsonNode, address: string): Finding {
  const engineCode = textOf(childNode(row, 'reconciliation'), tokenPattern, 'a verdict');
  const evidence = { engineCode };
  const drifted: Finding = { address, status: 'drifted', attributesUnobserved: noAttributes, evidence };
  if (engineCode === 'reconciled') return { address, status: 'in-sync', evidence };
  if (engineCode === 'drifted') return drifted;
  if (engineCode === 'stale') return { address, status: 'missing', evidence };
  if (engineCode === 'unrecorded')
    return flagIn(childNode(row, 'live')) ? drifted : { address, status: 'pending', evidence };
  if (engineCode !== 'unknown')
    throw unreadable(childNode(row, 'reconciliation'), 'expected reconciled, drifted, stale, unrecorded or unknown');
  const reason = childNode(row, 'unobserved');
  const unobserved = hasValue(reason) ? unobservedOf(reason).unobserved : notRequested;
  return { address, status: 'not-observed', unobserved, evidence };
}
