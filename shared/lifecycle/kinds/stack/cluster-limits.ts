import type { ClusterLimits, ReservedNamespace } from '../../../model/config/cluster-limits.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { environmentPolicy, environmentsIn, isProtected } from '../../../policy/policy.ts';
import type { Table } from '../../../ports/table.ts';
import { listHeads } from '../../../store/ledger/head.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { inBatches } from '../../../table/in-batches.ts';
import { type ScopeAddress, scopeKey } from '../../../table/keys.ts';

/** The policy's limits for a run's lines in a cluster, with the namespaces that protected environments name or use. */
export async function clusterLimits(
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
