import { createMasking } from '../masking.ts';
import { livePlanEvidence, livePlanFindings } from './choudoufu-live-plan.ts';
import { attributesOf, type Disclosure } from './disclose.ts';
import type { Json } from './json.ts';
import { itemsIn, type Place, textIn, under, whole } from './place.ts';
import { type DriftReading, type Finding, type ReaderContext, readingOf } from './reading.ts';
import { markChange, objectsIn } from './terraform.ts';
import { differsIn } from './terraform-plan.ts';

/**
 * Combines a choudoufu live plan with the `show -json` plan of the same root. That plan starts from live state, so a bound instance that it
 * would update or replace has drifted. Ownership comes from the live plan. Not tested against real output.
 * @throws UnreadableError
 */
export function readLivePlanWithPlan(livePlan: Json, plan: Json, context: ReaderContext): DriftReading {
  const [live, planned] = [whole(livePlan), whole(plan)];
  const rows = under(planned, 'resource_changes');
  const masking = createMasking();
  for (const row of itemsIn(rows)) markChange(under(row, 'change'), masking);
  const changes = new Map(objectsIn(rows, 'deposed').map(({ address, at, type }) => [address, { change: under(at, 'change'), type }]));
  const findings = livePlanFindings(live).map((finding) => {
    const row = finding.status === 'in-sync' ? changes.get(finding.address) : undefined;
    return row !== undefined && changesIt(row.change) ? driftOf(finding, row.change, row.type, context) : finding;
  });
  return readingOf(findings, { engine: 'choudoufu', read: 'plan', evidence: livePlanEvidence(live, 'live-plan -json, show -json <plan>'), masking }, context);
}

function changesIt(change: Place): boolean {
  const actions = itemsIn(under(change, 'actions')).map(textIn);
  return actions.includes('update') || (actions.includes('create') && actions.includes('delete'));
}

/** The plan goes from live to declared state, so `after` is the expected value. */
function driftOf(finding: Finding, change: Place, type: string, disclosure: Disclosure): Finding {
  const attributes = attributesOf(differsIn(change, ['after', 'before']), type, disclosure);
  const unseen = { reason: 'cannot-read', detail: 'The plan changes this resource but shows no changed attribute.' } as const;
  return { ...finding, status: 'drifted', ...(attributes.length > 0 ? { attributes } : { attributesUnobserved: unseen }) };
}
