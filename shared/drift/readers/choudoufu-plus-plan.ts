import { childNode, flagIn, itemsIn, type JsonNode, rootNode, textIn } from '../../json/json-node.ts';
import type { Json } from '../../json/json-value.ts';
import { createMasking } from '../format/masking.ts';
import type { UnobservedReason } from '../format/record.ts';
import { livePlanEvidence, livePlanFindings } from './choudoufu-live-plan.ts';
import { attributesOf, attributesOr, type Disclosure } from './parsing/disclose.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { markChange, objectsIn } from './terraform.ts';
import { differsIn } from './terraform-plan.ts';

/**
 * Combines a choudoufu live plan with the `show -json` plan of the same root. That plan starts from live state, so a bound instance that it
 * would update or replace has drifted. Ownership comes from the live plan.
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
  const findings = new Map(livePlanFindings(live).map((finding) => [finding.address, finding]));
  const hasFailed = flagIn(childNode(planned, 'errored'));
  for (const [address, finding] of findings)
    if (hasFailed && finding.status === 'in-sync' && !changes.has(address))
      findings.set(address, unobserved(finding, 'not-reached', 'The plan failed before it reached this resource.'));
  for (const [address, { change, type }] of changes) {
    const known = findings.get(address);
    if (known && known.status !== 'in-sync') continue;
    const effect = effectOf(change);
    const finding: Finding = known ?? { address, resourceType: type, status: 'pending' };
    if (effect === 'changes') findings.set(address, driftOf(finding, change, type, context));
    else if (effect === 'removes') findings.set(address, { ...finding, status: 'undeclared' });
    else if (effect === 'creates' && !known) findings.set(address, finding);
    else if (effect !== 'none')
      findings.set(address, unobserved(finding, 'cannot-read', 'The plan has an unexpected action for this resource.'));
  }
  const evidence = livePlanEvidence(live, 'live-plan -json, show -json <plan>');
  return buildReading([...findings.values()], { engine: 'choudoufu', read: 'plan', evidence, masking }, context);
}

function effectOf(change: JsonNode): 'none' | 'creates' | 'changes' | 'removes' | 'unknown' {
  const actions = itemsIn(childNode(change, 'actions')).map(textIn);
  const removes = actions.includes('delete') || actions.includes('forget');
  if (actions.includes('update') || (actions.includes('create') && removes)) return 'changes';
  if (removes) return 'removes';
  if (actions.join() === 'create') return 'creates';
  return ['no-op', 'read'].includes(actions.join()) ? 'none' : 'unknown';
}

const unobserved = (finding: Finding, reason: UnobservedReason, detail: string): Finding => ({
  ...finding,
  status: 'not-observed',
  unobserved: { reason, detail },
});

/** The plan goes from live to declared state, so `after` is the expected value. */
function driftOf(finding: Finding, change: JsonNode, type: string, disclosure: Disclosure): Finding {
  const attributes = attributesOf(differsIn(change, ['after', 'before']), type, disclosure);
  const detail = 'The plan changes this resource but shows no changed attribute.';
  return { ...finding, status: 'drifted', ...attributesOr(attributes, detail) };
}
