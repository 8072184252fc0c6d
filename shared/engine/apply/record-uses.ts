import { canonicalJson } from '../../json/canonical-json.ts';
import { type Entry, entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { isOutsideSelection } from '../../model/run/purpose/selection.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { type Claim, type Holder, isUser, saveClaim, takeClaim, withoutMark } from '../../store/lease/claim.ts';
import { holderLabel, isBeingWritten } from '../../store/lease/uses.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';
import { storableIdAndLabel } from '../values/secret-in-identity.ts';
import { inheritEntry } from './inherit.ts';
import { saveEntries } from './record-intents.ts';

/** `again`: the claims changed, so the line must be inspected again. `busy`: an owner is writing the resource. */
export type UseOutcome = { readonly again: ApplyContext } | { readonly busy: string } | undefined;

/**
 * Registers the line on the resources that it starts to use, takes, adopts or was handed (P10).
 *
 *     user:   save entry ─▶ add itself to the claim ─▶ read the provider again
 *     owner:  mark the claim ─▶ delete ─▶ remove entry ─▶ drop the claim
 *
 * Both sides change the claim by compare-and-swap. Either the owner sees the user, or the user sees the mark or, in its second read, the deletion.
 */
export async function recordUses(job: ApplyContext, resources: readonly EvaluatedResource[]): Promise<UseOutcome> {
  let current = job;
  for (const resource of resources) {
    const step = stepFor(job, resource);
    if (!step) continue;
    const { claim } = resource.ownership;
    // mutation-point: use.wait-for-writer
    if (step === join && claim && (await isBeingWritten(job.ports, claim)))
      return { busy: `${holderLabel(claim, job.run)} is changing ${resource.change.label}` };
    job.guard.beforeWrite(2 * job.ports.timing.storeTimeout);
    current = { ...current, ledger: await step(current, resource) };
  }
  return current === job ? undefined : { again: current };
}

type Step = (job: ApplyContext, resource: EvaluatedResource) => Promise<LedgerLine>;

const holderOf = ({ scope, line }: ApplyContext): Holder => ({ scope, line: line.spec.id });

function stepFor(job: ApplyContext, resource: EvaluatedResource): Step | undefined {
  const { verdict, ownership, identity, live } = resource;
  const { claim, owner } = ownership;
  if (verdict.do === 'take') return join;
  // mutation-point: use.read-again
  if (verdict.do === 'adopt' && owner.by === 'nobody') return claimUnowned;
  if (!claim) return undefined;
  const recorded = entryOf(job.ledger, identity);
  if (owner.by === 'us') return claim.handed || (recorded?.use && !ownership.inherited) ? acceptHandover : undefined;
  if (verdict.do !== 'rely' || claim.scope === job.scope || !live) return undefined;
  if (!isUser(claim, holderOf(job))) return join;
  return recorded && canonicalJson(recorded) === canonicalJson(useEntry(job, resource, live)) ? undefined : saveUse;
}

/** A lost compare-and-swap needs no handling here: the next inspection reads the claim again. */
async function join(job: ApplyContext, resource: EvaluatedResource): Promise<LedgerLine> {
  const { verdict, ownership, identity } = resource;
  const claim = ownership.claim as Claim;
  const ledger = await saveUse(job, resource);
  const [us, users] = [holderOf(job), claim.users ?? []];
  const taken = { ...us, users: [...users, claim], ...(ownership.entry && { handed: ownership.entry }) };
  const next = verdict.do === 'take' ? taken : { ...withoutMark(claim), users: [...users, us] };
  await saveClaim(job.ports, identity, claim, next);
  return ledger;
}

const saveUse: Step = (job, resource) => saveEntries(job, [useEntry(job, resource, resource.live as LiveResource)]);

/** The resource may have been deleted between the read of the provider and that of the claim. */
async function claimUnowned(job: ApplyContext, { identity }: EvaluatedResource): Promise<LedgerLine> {
  await takeClaim(job.ports, identity, job.scope, job.line.spec.id, idleLines(job));
  return job.ledger;
}

/** Tells whether a line of the scope has left the plan. */
export const idleLines =
  ({ ports, run }: Pick<ApplyContext, 'ports' | 'run'>) =>
  async (line: string): Promise<boolean> =>
    !isOutsideSelection(run.settings.coverage, line) && (await readRunLine(ports.table, run.id, line)) === undefined;

/** Copies the handed entry to the ledger, then removes it from the claim. A renamed line first inherits the claim. */
async function acceptHandover(job: ApplyContext, resource: EvaluatedResource): Promise<LedgerLine> {
  const { entry, inherited } = resource.ownership;
  if (inherited) return inheritEntry(job, resource.identity, inherited);
  const claim = resource.ownership.claim as Claim;
  const { handed, ...rest } = claim;
  const ledger = await saveEntries(job, [(entry ?? handed) as Entry]);
  await saveClaim(job.ports, resource.identity, claim, rest);
  return ledger;
}

/** Holds what the line needs to find the resource if it becomes the owner, and none of the owner's values. */
function useEntry(job: ApplyContext, { identity }: EvaluatedResource, live: LiveResource): ResourceEntry {
  const { ports, op, line, run, lease, ledger, parent } = job;
  const before = entryOf(ledger, identity);
  return {
    kind: 'resource',
    ...identity,
    op: op.name,
    opVersion: op.version,
    ...(line.spec.recipe && { recipe: line.spec.recipe }),
    provider: line.spec.provider,
    ...storableIdAndLabel(ports, live),
    fingerprint: fingerprint(ports.keys.fingerprint, live.hash),
    ...(live.kept && { kept: true }),
    ...(live.recall && { recall: live.recall }),
    ...(parent !== undefined && { parent }),
    createdBy: 'adopted',
    use: true,
    run: before?.run ?? run.id,
    fence: before?.fence ?? lease.fence,
    sequence: before?.sequence ?? ports.ids.fresh(),
  };
}
