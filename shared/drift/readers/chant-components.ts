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
import type { Json } from '../../json/json-value.ts';
import { unobservedOf } from './chant-live-diff.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';

/**
 * Reads `chant components status <env> --live --json`, which compares each component's recorded release with live state. Based on chant's
 * documentation; not tested against real output.
 * @throws UnreadableError
 */
export function readComponentStatus(document: Json, context: ReaderContext): DriftReading {
  const rows = itemsIn(childNode(rootNode(document), 'rows'));
  const seen = new Set<string>();
  const findings = rows.map((row) => {
    const finding = componentOf(row);
    if (seen.has(finding.address)) throw unreadable(row, 'duplicate component');
    seen.add(finding.address);
    return finding;
  });
  const evidence = { tool: 'chant', command: 'chant components status --live --json' };
  return buildReading(findings, { engine: 'chant', read: 'live-read', evidence }, context);
}

const noAttributes = {
  reason: 'cannot-read',
  detail: 'chant reports whether a component exists, but not its attributes.',
} as const;
const notRequested = { reason: 'filtered', detail: 'Live state was not requested.' } as const;

function componentOf(row: JsonNode): Finding {
  const address = textOf(childNode(row, 'component'), namePattern, 'the name of a component');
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
