/**
 * Gives a fake stack a resource with an argument that its configuration does not set. As with Terraform, no plan reverts an edit of it,
 * and an apply copies the edit into the state. From then on, a plan reports it only because of the job's `knownEdits`.
 */
import type { DriftFields } from '../../../../shared/drift/format/record.ts';
import type { KnownEdit } from '../../../../shared/model/iac/known-edit.ts';
import type { StackPlan, ToolOutcome, ToolWork } from '../../../../shared/model/iac/tool-work.ts';

export interface Tags {
  live: string;
  recorded: string;
  /** By saved plan: the value that it read, which applying it records. */
  readonly read: Map<string | undefined, string>;
}

export const newTags = (): Tags => ({ live: 'none', recorded: 'none', read: new Map() });

const [address, path] = ['thing.tags', 'value'];

function planWith({ live, recorded }: Tags, { knownEdits }: ToolWork, plan: StackPlan): StackPlan {
  const known = knownEdits?.find((edit) => edit.address === address);
  const expected = known?.expected ?? JSON.stringify(recorded);
  const isEdited = JSON.stringify(live) !== expected;
  const status = isEdited ? 'open' : live === recorded ? 'closed' : 'undone';
  const edit: KnownEdit = { address, path, kind: 'argument', expected, status };
  const record: DriftFields = {
    ...{ member: 'infra', engine: 'terraform', address, node: null, observedAt: '2026-01-01T00:00:00Z', read: 'plan' },
    status: 'drifted',
    attributes: [{ path, fingerprints: { key: 'stack', after: Buffer.from(live).toString('hex') } }],
  };
  return {
    ...plan,
    drift: isEdited ? [...plan.drift, record] : plan.drift,
    ...(knownEdits && (known || isEdited) && { edits: [edit] }),
  };
}

/** Adds the resource to a job's outcome, and to the state if the job has applied. */
export function withTags(tags: Tags, work: ToolWork, outcome: ToolOutcome): ToolOutcome {
  if (outcome.did !== 'planned' && outcome.did !== 'applied') return outcome;
  const plan = outcome.plan && planWith(tags, work, outcome.plan);
  if (outcome.did === 'planned') tags.read.set(outcome.plan.saved?.sha256, tags.live);
  else tags.recorded = plan ? tags.live : (tags.read.get(work.approved?.plan?.sha256) ?? tags.recorded);
  return plan ? { ...outcome, plan } : outcome;
}
