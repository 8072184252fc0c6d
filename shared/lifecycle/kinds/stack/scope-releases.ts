/** Tells the lines in a cluster about each other, so that an object can move between them. */

import { together } from '../../../async/together.ts';
import { readIntactLedger } from '../../../engine/commands/teardown/neighbours.ts';
import { orUndefined } from '../../../errors/error.ts';
import { sourcesPrefix, storeEncryptedObject } from '../../../iac/jobs/stored-object.ts';
import { mayBeOwner } from '../../../iac/kubernetes/manifests/object-owner.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import type { EncryptedArtifact } from '../../../model/iac/encrypted-artifact.ts';
import {
  type DeclaredRelease,
  isSameOwner,
  type RecordedRelease,
  type ScopeReleases,
  unknownValue,
} from '../../../model/iac/scope-releases.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import { isOrphan, type LedgerLine } from '../../../model/ledger/entry.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { StackOp } from '../../../model/op/kinds.ts';
import { stackOpOf } from '../../../model/op/line-kind.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import { hasPurpose, type PlanSource } from '../../../model/run/purpose/purpose.ts';
import { type Run, runAddress } from '../../../model/run/run.ts';
import { resolveParams, type ValueSources } from '../../../plan/resolve.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { scopeKey } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';
import type { LoadedPlan } from '../../plan/load-plan.ts';
import { currentCommit, linesOfPlan, plansOfRun } from '../../plan/scope-plans.ts';
import { withStackSettings } from './settings.ts';

const clusterOpOf = ({ registry }: Ports, { adapter, op }: Pick<ActiveLine, 'adapter' | 'op'>): StackOp | undefined => {
  const stack = stackOpOf(registry.find(adapter, op));
  return stack?.inCluster ? stack : undefined;
};

/**
 * Stores the list once, since it holds every line's values.
 * @param predecessor the scope whose resources a plan is about to take over.
 */
export async function withScopeReleases(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  loaded: LoadedPlan,
  predecessor: string | undefined,
): Promise<readonly PhaseLine[]> {
  if (!lines.some(({ spec }) => clusterOpOf(ports, spec))) return lines;
  const own = [...loaded.lines, ...(loaded.leftOut ?? [])];
  const listed = run.request.options.plans ?? loaded.policy.plans;
  const all = await readScopeReleases(ports, run, { listed, commit: run.commit, own, predecessor });
  if (isAlone(all)) return lines;
  const releases = await storeReleases(ports, run, all);
  return lines.map((line) => (clusterOpOf(ports, line.spec) ? withStackSettings(line, { releases }) : line));
}

/**
 * A prune gets what the scope declares now, so that it spares the objects that a line has yet to take over.
 * Any other removal gets the releases that go together.
 */
export async function releasesOfRemoval(
  ports: Ports,
  run: Run,
  entries: readonly StackEntry[],
): Promise<Pick<StackSettings, 'releases' | 'releasesAt'>> {
  const recorded = entries.flatMap((entry) => recordedRelease(entry) ?? []);
  if (!hasPurpose(run, 'prune'))
    return recorded.length < 2
      ? {}
      : { releases: await storeReleases(ports, run, { declared: [], recorded, unreadable: [] }) };
  if (recorded.length === 0) return {};
  const commit = await currentCommit(ports, run);
  if (commit === undefined) return {};
  const all = await readScopeReleases(ports, run, { listed: await plansOfRun(ports, run), commit });
  return all.declared.length === 0 ? {} : { releases: await storeReleases(ports, run, all), releasesAt: commit };
}

const storeReleases = (ports: Ports, run: Run, all: ScopeReleases): Promise<EncryptedArtifact> =>
  storeEncryptedObject(ports, `${sourcesPrefix}${run.id}/`, ports.ids.fresh(), Buffer.from(JSON.stringify(all)));

const isAlone = ({ declared: [own, ...others], recorded, unreadable }: ScopeReleases): boolean =>
  others.length + unreadable.length === 0 && recorded.every((release) => own && isSameOwner(release, own));

interface Plans {
  readonly listed: readonly PlanSource[];
  readonly commit: string;
  /** The run's lines, if it has loaded them. */
  readonly own?: readonly ActiveLine[];
  readonly predecessor?: string | undefined;
}

async function readScopeReleases(
  ports: Ports,
  run: Run,
  { listed, commit, own, predecessor }: Plans,
): Promise<ScopeReleases> {
  const plans = own && !listed.some(({ name }) => name === run.plan.name) ? [run.plan, ...listed] : listed;
  const found = await inBatches(plans, async (plan): Promise<ScopeReleases> => {
    const isOwn = plan.name === run.plan.name;
    const lines = isOwn && own ? own : await linesOfPlan(ports, run, plan, commit);
    if (lines === 'unreadable') return { declared: [], recorded: [], unreadable: [plan.path] };
    const scopes = [scopeKey({ ...runAddress(run), plan: plan.name }), ...(isOwn && predecessor ? [predecessor] : [])];
    const ledger = (await together(scopes.map((scope) => readIntactLedger(ports, scope)))).flatMap(
      (intact) => intact.lines,
    );
    return {
      declared: lines.flatMap((line) => declaredRelease(ports, line, ledger) ?? []),
      recorded: ledger.flatMap(stackEntriesIn).flatMap((entry) => recordedRelease(entry) ?? []),
      unreadable: [],
    };
  });
  return {
    declared: found.flatMap((ofPlan) => ofPlan.declared),
    recorded: found.flatMap((ofPlan) => ofPlan.recorded),
    unreadable: found.flatMap((ofPlan) => ofPlan.unreadable),
  };
}

function recordedRelease({ record: stack, createdBy }: StackEntry): RecordedRelease | undefined {
  const [namespace, name] = stack.root.name?.split('/') ?? [];
  const location = stack.observed?.location;
  if (!namespace || !name || !location || stack.unverified) return undefined;
  return {
    tool: stack.tool === 'helm' ? 'helm' : 'kubectl',
    namespace,
    name,
    location,
    isAdopted: createdBy === 'adopted',
  };
}

const unknown: ValueSources = { output: () => ({ value: unknownValue, sensitive: false }), secret: () => unknownValue };

function declaredRelease(ports: Ports, line: ActiveLine, ledger: readonly LedgerLine[]): DeclaredRelease | undefined {
  const stack = orUndefined(() => clusterOpOf(ports, line)?.of(resolveParams(line.params, unknown)));
  if (!stack?.cluster) return undefined;
  const { variables, structured, root } = stack;
  const { namespace, name, chart, manifests, secret } = stack.cluster;
  const tool = chart ? 'helm' : 'kubectl';
  const applied = ledger
    .flatMap((holder) => (holder.line === line.id ? stackEntriesIn(holder) : []))
    .flatMap((entry) => (isOrphan(entry) ? [] : (recordedRelease(entry) ?? [])))
    .find((release) => mayBeOwner({ tool, namespace, name }, release));
  return {
    ...{ line: line.id, tool, variables, valuesFiles: root.varFiles },
    namespace: applied?.namespace ?? namespace,
    name: applied?.name ?? name,
    ...definedFields({ chart, manifests, secret, structured, location: applied?.location }),
  };
}
