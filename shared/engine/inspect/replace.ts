import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { type Entry, isIntent } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import type { LiveResource, ResourceChange } from '../../model/op/resource.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import { modeOf } from '../../model/run/mode.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import type { Holder } from '../../store/lease/claim.ts';
import { holderLabel } from '../../store/lease/uses.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { ApplyContext, EvaluatedResource, InspectContext } from './ownership/context.ts';
import { hasLostOnceOutputs } from './values/stored-once.ts';

/**
 * The `recreate` command replaces a resource in one run: mark the entry, delete the resource, turn the entry into an intent, then create as
 * usual. A retry can resume after any step. The replacement is complete once the entry has a new id.
 */
export const isReplaced = ({ verdict }: EvaluatedResource): boolean => verdict.do === 'replace';

/** The entry's replacement marker, if this run started the replacement and has not finished it. */
export function pendingReplacement({ run }: Pick<InspectContext, 'run'>, entry: Entry | undefined): Entry['replaces'] {
  const { replaces } = entry ?? {};
  if (!entry || replaces?.run !== run.id) return undefined;
  return isIntent(entry) || entry.id === replaces.id ? replaces : undefined;
}

/** Adjusts the verdicts of a line being recreated. Resources that Lockkeeper created are replaced; others are refused. */
export function withReplacements(
  job: InspectContext,
  resources: readonly EvaluatedResource[],
  freshChanges: () => readonly ResourceChange[],
): EvaluatedResource[] {
  const recreates =
    job.run.request.options.recreate?.includes(job.line.spec.id) ||
    resources.some(({ rebuild }) => rebuild?.is === 'due');
  if (!recreates && !resources.some((resource) => hasLostOnceOutputs(job, resource))) return [...resources];
  const changes = new Map(freshChanges().map((change) => [change.key, change]));
  return resources.map((resource): EvaluatedResource => {
    const { live, verdict, change, ownership } = resource;
    const isKept = live !== undefined && job.op.retains?.(live) === true;
    if (!isKept && hasLostOnceOutputs(job, resource) && pendingReplacement(job, ownership.entry)?.id !== live?.id)
      return { ...resource, change: changes.get(change.key) ?? change, verdict: { do: 'replace', again: true } };
    if (!recreates) return resource;
    if (verdict.do === 'create')
      return pendingReplacement(job, ownership.entry) ? { ...resource, verdict: { do: 'create' } } : resource;
    if (!live || isAlreadyRecreated(job, ownership.entry)) return resource;
    if (mayReplace(job, resource, live)) {
      if (isKept) return { ...resource, verdict: { do: 'refuse', problem: keptByPlan(job, change) } };
      const fresh = changes.get(change.key) ?? change;
      return { ...resource, change: { ...fresh, kind: 'create', replaces: true }, verdict: { do: 'replace' } };
    }
    if (verdict.do === 'refuse') return resource;
    const { owner, entry } = ownership;
    const unowned = !entry && canReclaim(job) ? notRecorded : notOurs;
    const problem = owner.by === 'other' ? ownedElsewhere(job, change, owner) : unowned(job, change);
    return { ...resource, verdict: { do: 'refuse', problem } };
  });
}

const isAlreadyRecreated = ({ run }: InspectContext, entry: Entry | undefined): boolean =>
  entry !== undefined && !isIntent(entry) && entry.replaces?.run === run.id && entry.id !== entry.replaces.id;

/** Whether this line created this exact resource. */
function mayReplace(job: InspectContext, resource: EvaluatedResource, live: LiveResource): boolean {
  const { entry, owner } = resource.ownership;
  if (!entry || owner.by !== 'us') return false;
  if (isIntent(entry)) return pendingReplacement(job, entry)?.id === live.id;
  return entry.createdBy === 'lockkeeper' && entry.id === live.id;
}

const ownedElsewhere = ({ line, run }: InspectContext, change: ResourceChange, owner: Holder): Problem => ({
  code: 'RESOURCE_IN_USE',
  message: `Cannot recreate line ${line.spec.id}: ${change.label} belongs to ${holderLabel(owner, run)}.`,
  hint: 'Recreate it there, or give this line a resource of its own.',
});

const keptByPlan = ({ line }: InspectContext, change: ResourceChange): Problem => ({
  code: 'USAGE',
  message: `Cannot recreate line ${line.spec.id}: it has \`destroy: keep\`, so ${change.label} is never deleted.`,
  hint: 'Remove `destroy: keep` from the line, then repeat this command.',
});

const notOurs = ({ line, op, run }: InspectContext, change: ResourceChange): Problem => ({
  code: 'USAGE',
  message: `Cannot recreate line ${line.spec.id}: ${change.label} was not created by Lockkeeper in this scope.`,
  ...advised({
    verb: 'apply',
    scope: stepScope(run),
    to: 'replace the resource',
    first: `delete it at ${op.adapter} yourself`,
  }),
});

/** A restored state may lack a resource that this scope did create. An apply recognizes it by its mark. */
const canReclaim = ({ op, ports, run }: InspectContext): boolean =>
  op.listMarked !== undefined && modeOf(ports).runsInJobs && run.pullRequest !== undefined;

function notRecorded(job: InspectContext, change: ResourceChange): Problem {
  return {
    code: 'USAGE',
    message: `Cannot recreate line ${job.line.spec.id}: the state has no record of ${change.label} in this scope.`,
    ...advised({
      verb: 'apply',
      scope: stepScope(job.run),
      when: 'If the state was restored from a backup',
      note: 'Then repeat this command. Otherwise Lockkeeper did not create it here, and will not delete it.',
    }),
  };
}

/** Deletes the resources being replaced. Returns the context with the updated ledger line. */
export async function removeReplaced(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
): Promise<ApplyContext> {
  const replaced = resources
    .filter(isReplaced)
    .flatMap((resource) => (resource.live ? [{ ...resource, live: resource.live }] : []));
  const marked = await updateEntries(job, replaced, (entry, live) => {
    if (pendingReplacement(job, entry) || isIntent(entry)) return entry;
    const before = fingerprint(job.ports.keys.fingerprint, live.hash);
    return { ...entry, replaces: { run: job.run.id, id: live.id, before } };
  });
  for (const { live } of replaced) await job.op.destroy(live, job.call);
  return updateEntries(marked, replaced, (entry) => {
    const { id: _id, fingerprint: _of, cleanAt: _clean, ...unsent } = entry;
    const { onceFingerprints: _gone, onceOutputs: _revoked, ...rest } = unsent;
    return { ...rest, createdBy: 'intent', run: job.run.id, fence: job.lease.fence, begunAt: job.ports.clock.now() };
  });
}

async function updateEntries(
  job: ApplyContext,
  resources: readonly (EvaluatedResource & { live: LiveResource })[],
  next: (entry: ResourceEntry, live: LiveResource) => ResourceEntry,
): Promise<ApplyContext> {
  const lives = new Map(resources.map(({ identity, live }) => [identityHash(identity), live]));
  const entries = job.ledger.entries.map((entry) => {
    const live = lives.get(identityHash(entry));
    return live && entry.kind === 'resource' ? next(entry, live) : entry;
  });
  job.guard.beforeWrite(job.ports.timing.storeTimeout);
  const ledger = await saveLedgerLine(job.ports, job.scope, job.lease, job.run.id, job.ledger, { entries });
  return { ...job, ledger };
}
