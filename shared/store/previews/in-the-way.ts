/** Finds the previews of closed pull requests that keep another from getting its own (P13). Writes nothing. */
import { detailsOf, requestOf } from '../../errors/details.ts';
import { isUnreadable, type Problem, problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { isProtected } from '../../policy/policy.ts';
import type { Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type ScopeAddress, scopeAddress } from '../../table/keys.ts';
import { type Head, listHeads, livePreviews } from '../ledger/head.ts';
import { policyIfValid } from '../repositories/load-policy.ts';
import type { NewRun } from '../runs/create-run.ts';
import { readPlaces } from './places.ts';
import { readPreviewContents } from './preview-contents.ts';

type PreviewScope = Pick<RunTarget, 'repository' | 'environment' | 'scope'>;

export interface ClosedPreview {
  readonly scope: string;
  readonly pullRequest: number;
  /** One for each plan that still has resources. The run asks the host again under its lease. */
  readonly removals: readonly { readonly run: NewRun; readonly head: Head }[];
}

/** The start key of the run that repeats one which a closed preview has blocked. */
export const repeatKey = (blocked: string): string => `made-way#${blocked}`;

export function pullRequestOfScope(scope: string): number | undefined {
  const owner = scopeOwner(scope);
  return typeof owner === 'object' && 'pullRequest' in owner ? owner.pullRequest : undefined;
}

/** The other pull requests from this branch. They share whatever is named after it, such as a preview's variables. */
export async function scopesOfBranch(
  table: Table,
  own: Omit<PreviewScope, 'environment'> & Pick<RunTarget, 'branch'>,
): Promise<string[]> {
  const heads = (await listHeads(table, own.repository.id)).filter((head) => head['branch'] === own.branch);
  return heads.map((head) => (head['address'] as ScopeAddress).scope).filter((scope) => scope !== own.scope);
}

/** The other pull request's preview, in the same environment, that owns what a line was refused. */
export function owningPreview(own: PreviewScope, problem: Problem | undefined): ScopeAddress | undefined {
  const key = detailsOf(problem, 'OWNED_BY_OTHER_SCOPE').owner?.['scope'];
  const owner = key === undefined ? undefined : scopeAddress(key);
  if (owner?.repository !== own.repository.id || owner.environment !== own.environment) return undefined;
  return owner.scope !== own.scope && pullRequestOfScope(owner.scope) !== undefined ? owner : undefined;
}

/** The pull requests that hold a resource, a place or part of a provider's quota for lack of which this run made no preview. */
export async function scopesThatBlocked(table: Table, own: PreviewScope, report: RunReport): Promise<string[]> {
  if (report.status === 'skipped' && report.previewState?.state === 'queued')
    return (await readPlaces(table, own.repository.id, own.environment)).taken.map(({ scope }) => scope);
  if (report.status !== 'failed' || report.kind !== 'apply') return [];
  const owners = report.lines.flatMap(({ problem }) => owningPreview(own, problem)?.scope ?? []);
  if (!report.lines.some(({ problem }) => problem && requestOf(problem).overQuota)) return owners;
  const others = (await livePreviews(table, own.repository.id)).filter(
    ({ environment, scope }) => environment === own.environment && scope !== own.scope,
  );
  return [...owners, ...others.map(({ scope }) => scope)];
}

/**
 * Those of the scopes whose pull request the host reports as closed, and whose removal needs no approval.
 * @param onUnknown gets the reason if the host does not answer, or a scope is damaged. That scope is left out.
 */
export async function closedPreviews(
  ports: Pick<Ports, 'table' | 'codeHost'>,
  { repository, environment }: PreviewScope,
  scopes: readonly string[],
  onUnknown: (problem: Problem) => void,
): Promise<ClosedPreview[]> {
  const closed: ClosedPreview[] = [];
  for (const scope of new Set(scopes)) {
    const pullRequest = pullRequestOfScope(scope);
    if (pullRequest === undefined) continue;
    const pull = await ports.codeHost
      .pullRequest(repository, pullRequest)
      .catch((error: unknown) => void onUnknown(problemOf(error)));
    // mutation-point: make-way.closed-only
    if (!pull || pull.open) continue;
    const policy = await policyIfValid(ports, repository);
    if (!policy || isProtected(policy, environment)) return [];
    const target = { repository, environment, scope, pullRequest, commit: pull.head.sha, branch: pull.head.branch };
    const removals = await removalsOf(ports.table, policy, target).catch((error: unknown) => {
      if (!isUnreadable(problemOf(error).code)) throw error;
      return void onUnknown(problemOf(error));
    });
    if (removals) closed.push({ scope, pullRequest, removals });
  }
  return closed;
}

/** Undefined if a plan has resources in a protected environment. */
async function removalsOf(
  table: Table,
  policy: Policy,
  target: Omit<RunTarget, 'plan'>,
): Promise<ClosedPreview['removals'] | undefined> {
  const removals: ClosedPreview['removals'][number][] = [];
  for (const item of await listHeads(table, target.repository.id, target.scope)) {
    const { plan: name, environment } = item['address'] as ScopeAddress;
    if (environment !== target.environment) continue;
    // A plan that has left the policy is selected by its name.
    const plan = { name, path: policy.plans.find((one) => one.name === name)?.path ?? name };
    const run: NewRun = { ...target, plan, purpose: { name: 'clean-up' }, options: { busy: 'wait' } };
    const contents = await readPreviewContents(table, policy, run);
    // mutation-point: make-way.protected
    if (contents.isProtected) return undefined;
    if (contents.head && contents.exists) removals.push({ run, head: contents.head });
  }
  return removals;
}
