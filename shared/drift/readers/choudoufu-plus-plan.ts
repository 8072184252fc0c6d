import { childNode, itemsIn, type JsonNode, rootNode, textIn } from '../../json/json-node.ts';
import type { Json } from '../../json/json-value.ts';
import { createMasking } from '../format/masking.ts';
import { livePlanEvidence, livePlanFindings } from './choudoufu-live-plan.ts';
import { attributesOf, attributesOr, type Disclosure } from './parsing/disclose.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { markChange, objectsIn } from './terraform.ts';
import { differsIn } from './terraform-plan.ts';

/**
 * Combines a choudoufu live plan with the `show -json` plan of the same root. That plan starts from live state, so a bound instance that it
 * would update or replace has drifted. Ownership comes from the live plan. Not tested against real output.
 * @throws UnreadableError
 */
export function readLivePlanWithPlan(livePlan: Json, plan: Json, context: ReaderContext): DriftReading {
  const [live, planned] = [rootNode(livePlan), rootNode(plan)];
  const rows = childNode(planned, 'resource_changes');
  const masking = createMasking();
  for (const row of itemsIn(rows)) markChange(childNode(row, 'change'), masking);
  const changes = new Map(
    objectsIn(rows, 'deposed').map(({ address, at, type }) => [address, { change: childNode(at, 'change'), type }]),
  );
  const findings = livePlanFindings(live).map((finding) => {
    const row = finding.status === 'in-sync' ? changes.get(finding.address) : undefined;
    return row !== undefined && updatesOrReplaces(row.change)
      ? driftOf(finding, row.change, row.type, context)
      : finding;
  });
  const evidence = livePlanEvidence(live, 'live-plan -json, show -json <plan>');
  return buildReading(findings, { engine: 'choudoufu', read: 'plan', evidence, masking }, context);
}

function updatesOrReplaces(change: JsonNode): boolean {
  const actions = itemsIn(childNode(change, 'actions')).map(textIn);
  return actions.includes('update') || (actions.includes('create') && actions.includes('delete'));
}

/** The plan goes from live to declared state, so `after` is the expected value. */
function driftOf(finding: Finding, change: JsonNode, type: string, disclosure: Disclosure): Finding {
  const attributes = attributesOf(differsIn(change, ['after', 'before']), type, disclosure);
  const detail = 'The plan changes this resource but shows no changed attribute.';
  return { ...finding, status: 'drifted', ...attributesOr(attributes, detail) };
}
