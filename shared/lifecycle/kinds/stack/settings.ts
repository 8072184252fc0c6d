import { together } from '../../../async/together.ts';
import { savedPlanOf } from '../../../engine/stacks/changes/effects.ts';
import { targetingOf } from '../../../engine/stacks/state/targeting.ts';
import { backendId, splitInitArgs } from '../../../iac/terraform/configuration/backend.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ClusterLimits, ReservedNamespace } from '../../../model/config/cluster-limits.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { asStackSpec, stackEntriesIn, stackJobOf } from '../../../model/kinds/stack.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { StackOp } from '../../../model/op/kinds.ts';
import { stackOpOf } from '../../../model/op/line-kind.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { notSavedNote } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { inexactInputs } from '../../../policy/after-merge.ts';
import { environmentPolicy, environmentsIn, isProtected } from '../../../policy/policy.ts';
import type { Table } from '../../../ports/table.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { LeasePorts } from '../../../store/lease/lease.ts';
import { listEarlierStacks } from '../../../store/lease/state-index.ts';
import { listHeads } from '../../../store/ledger/head.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { readRunLines } from '../../../store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';

/** The environment's tool settings from policy. Empty if policy has no `stacks` section, so older stacks can still be destroyed. */
function stackSettings(policy: Policy, run: Pick<Run, 'environment' | 'request'>): StackSettings {
  const { stacks, drift, readSecrets = {} } = environmentPolicy(policy, run.environment);
  const { env = {}, secrets = {}, planRole, applyRole, image, size, timeLimitMs = defaultTimeLimitMs } = stacks ?? {};
  return {
    env,
    ...policyBackends(policy),
    // Unmerged code gets only stand-ins, which `storeReadCredentials` stores under the real secret's address.
    secrets: traitsOf(run).hasReadOnlyAccess
      ? Object.fromEntries(Object.entries(secrets).filter(([, address]) => readSecrets[address] !== undefined))
      : secrets,
    ...(stacks?.clouds && { clouds: stacks.clouds }),
    ...definedFields({ planRole, applyRole, image, size }),
    ...(Object.values(policy.environments).some(({ conftest }) => conftest) && { keepsJson: true }),
    timeLimitMs,
    show: drift.show ?? [],
  };
}

function policyBackends({ environments }: Policy): Pick<StackSettings, 'backends'> {
  const ids = Object.entries(environments).map(
    ([name, { stacks }]) => [name, backendId(splitInitArgs(stacks?.env['TF_CLI_ARGS_init'] ?? '').config)] as const,
  );
  return ids.some(([, id]) => id !== undefined)
    ? { backends: Object.fromEntries(ids.map(([name, id]) => [name, id ?? 'default'])) }
    : {};
}

const defaultTimeLimitMs = 3_600_000;

/** Addresses of the secrets that an environment's tools are given. */
export const stackSecrets = (policy: Policy, run: Pick<Run, 'environment' | 'request'>): readonly string[] =>
  Object.values(stackSettings(policy, run).secrets);

/**
 * Adds tool settings and the approved saved plan to stack lines. Each phase carries the saved plan over from the previous one, so a recheck's
 * plan replaces it only if that plan is approved.
 */
export async function withStacks(
  ports: Pick<Ports, 'registry'> & LeasePorts,
  run: Run,
  lines: readonly PhaseLine[],
  policy: Policy,
  isStackLine: (spec: LineSpec) => boolean,
): Promise<PhaseLine[]> {
  if (!lines.some(({ spec }) => isStackLine(spec))) return [...lines];
  // A single stack has nobody to share with, and its own build ends sooner.
  const sharesBuilds =
    environmentPolicy(policy, run.environment).stacks?.shareBuilds !== false &&
    lines.filter(({ spec }) => isStackLine(spec)).length > 1;
  const settings = {
    ...stackSettings(policy, run),
    ...(sharesBuilds && { sharesBuilds }),
    ...(isProtected(policy, run.environment) && ({ isProtected: true } as const)),
  };
  const [earlier] = await together([readRunLines(ports.table, run.id), listEarlierStacks(ports, run.repository.id)]);
  const opOf = ({ adapter, op }: LineSpec): StackOp | undefined => stackOpOf(ports.registry.find(adapter, op));
  const inCluster = lines.some(({ spec }) => opOf(spec)?.inCluster) && {
    ...(!environmentPolicy(policy, run.environment).drift.hidesWorkloads && ({ showsWorkloads: true } as const)),
    limits: await clusterLimits(ports.table, policy, run),
  };
  const before = new Map(earlier.map((line) => [line.spec.id, line]));
  return lines.map(({ spec, after }): PhaseLine => {
    if (!isStackLine(spec)) return { spec, after };
    const wanted = spec.approved && savedPlanOf(spec.approved)?.sha256;
    const last = before.get(spec.id);
    const [planned, given] = [stackJobOf(last?.result), asStackSpec(last?.spec)?.settings];
    const saved = [planned?.saved, given?.saved].find(
      (plan) => plan && (wanted === undefined || plan.sha256 === wanted),
    );
    const observed = spec.approved && (last?.result ? planned : given)?.observed;
    const notSaved = spec.approved && last?.result?.notes?.[notSavedNote];
    const targeting = targetingOf(run, spec.id, last);
    const op = opOf(spec);
    const inexact = op && traitsOf(run).hasReadOnlyAccess && inexactInputs(policy, run.environment, op, spec.params);
    return {
      spec: {
        ...spec,
        kind: 'stack',
        settings: {
          ...settings,
          ...inexact,
          ...(op?.inCluster && inCluster),
          ...definedFields({ saved, observed, notSaved, targeting, rollsBack: spec.rollsBack }),
        },
      },
      after,
    };
  });
}

export const withStackSettings = (line: PhaseLine, more: Partial<StackSettings>): PhaseLine =>
  line.spec.kind === 'stack' ? { ...line, spec: { ...line.spec, settings: { ...line.spec.settings, ...more } } } : line;

/** The policy's limits for a run's lines in a cluster, with the namespaces that protected environments name or use. */
async function clusterLimits(
  table: Table,
  policy: Policy,
  { environment, repository }: Pick<Run, 'environment' | 'repository'>,
): Promise<ClusterLimits> {
  const limits = { ...environmentPolicy(policy, environment).stacks?.kubernetes, environment };
  if (isProtected(policy, environment)) return limits;
  return { ...limits, reserved: [...namedByPolicy(policy), ...(await released(table, policy, repository.id))] };
}

/** A lone `*` lifts a limit and names nothing. */
const namedByPolicy = (policy: Policy): ReservedNamespace[] =>
  environmentsIn(policy)
    .filter((environment) => isProtected(policy, environment))
    .flatMap((environment) =>
      (environmentPolicy(policy, environment).stacks?.kubernetes?.namespaces ?? [])
        .filter((namespace) => /[^*]/.test(namespace))
        .map((namespace) => ({ namespace, environment })),
    );

/** The ledger knows a namespace that has no label: its release may not set one, or was not protected at the time. */
async function released(table: Table, policy: Policy, repository: string): Promise<ReservedNamespace[]> {
  const scopes = (await listHeads(table, repository, mainScope))
    .map(({ address }) => address as ScopeAddress)
    .filter(({ environment }) => isProtected(policy, environment));
  const found = await inBatches(scopes, async (address) => {
    const entries = (await readLedger(table, scopeKey(address))).flatMap(stackEntriesIn);
    return entries.flatMap((entry) => reservationOf(entry, address.environment) ?? []);
  });
  // mutation-point: cluster.released-namespaces
  return found.flat();
}

function reservationOf({ record }: StackEntry, environment: string): ReservedNamespace | undefined {
  const [namespace, name] = record.root.name?.split('/') ?? [];
  const location = record.observed?.location;
  return namespace && name && location ? { namespace, environment, release: { name, location } } : undefined;
}
