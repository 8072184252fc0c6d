/** The plans that share a run's repository, environment and scope: what each declares, and what its ledger holds. */

import { type Declaration, declarationOf } from '../../engine/inspect/ownership/declaration.ts';
import { readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import type { Code } from '../../errors/codes.ts';
import { problemOf } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import type { PlanSource } from '../../model/run/purpose/purpose.ts';
import { type Run, runAddress } from '../../model/run/run.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { resolveSecretSet } from '../../secrets/secret-set.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import type { ScopeAddress } from '../../table/keys.ts';
import { resolveAccount } from './accounts.ts';
import { withBranchName } from './default-names.ts';
import { endsTheRun } from './load-plan.ts';

/** `unreadable`: the plan file is invalid, so nothing can be said about it. */
export type Declared = readonly Declaration[] | 'unreadable';

export interface ScopePlans {
  readonly listed: readonly PlanSource[];
  /** A plan that is not listed declares nothing. Each file is read at most once. */
  declared(plan: string): Promise<Declared>;
  address(plan: string): ScopeAddress;
  /** Whether the line's provider block names the entry's account, perhaps in other words. Undefined if the provider does not say. */
  isSameAccount(declaration: Declaration, entry: Entry): Promise<boolean | undefined>;
}

/** @param own the run's lines, if it has loaded them. */
export function scopePlans(
  ports: Ports,
  run: Run,
  policy: { readonly plans: readonly PlanSource[] },
  commit: string,
  own?: readonly ActiveLine[],
): ScopePlans {
  const listed: readonly PlanSource[] = run.request.options.plans ?? policy.plans;
  const [files, accounts] = [new Map<string, Promise<Declared>>(), new Map<string, Promise<string | undefined>>()];
  async function read(name: string): Promise<Declared> {
    const plan = listed.find((source) => source.name === name);
    const lines = own && name === run.plan.name ? own : await linesOfPlan(ports, run, plan, commit);
    return lines === 'unreadable' ? lines : declarationsOf(ports, run, lines);
  }

  return {
    listed,
    declared: (name) => cached(files, name, () => read(name)),
    address: (plan) => ({ ...runAddress(run), plan }),
    async isSameAccount(declaration, entry) {
      const block = canonicalJson(declaration.provider);
      if (traitsOfKind(entry).isWhole || block === canonicalJson(entry.provider)) return true;
      const account = await cached(accounts, `${entry.adapter}.${entry.op} ${block}`, () =>
        accountOf(ports, run, declaration, entry),
      );
      return account === undefined ? undefined : account === canonicalJson(entry.account);
    },
  };
}

/** Another plan's lines for the run's environment and scope. */
export async function linesOfPlan(
  ports: Ports,
  run: Run,
  plan: PlanSource | undefined,
  commit: string,
): Promise<readonly ActiveLine[] | 'unreadable'> {
  if (!plan || (run.request.options.plans && plan.object === undefined)) return [];
  try {
    return (await readPlanLines(ports, { ...run, plan, commit })).lines;
  } catch (error) {
    const problem = problemOf(error);
    if (!endsTheRun(problem)) throw error;
    return notForThisScope.has(problem.code) ? [] : 'unreadable';
  }
}

const notForThisScope: ReadonlySet<Code> = new Set(['PLAN_MISSING', 'ENV_UNKNOWN', 'CTX_NULL']);

/** A line may still have the default name of its pull request's branch. */
function declarationsOf(ports: Pick<Ports, 'registry'>, run: Run, lines: readonly ActiveLine[]): Declaration[] {
  return lines.map((line) => {
    const declaration = declarationOf(ports, contextOf(run), line);
    const named = withBranchName(ports, run, line);
    if (!named) return declaration;
    const { keys, patterns } = declarationOf(ports, contextOf(run), named);
    return {
      ...declaration,
      patterns: [...declaration.patterns, ...patterns, ...keys.map((key) => ({ start: key, end: key }))],
    };
  });
}

/** The commit whose configuration counts for a removal, which can be started from any checkout. Undefined once the pull request or branch is gone. */
export async function currentCommit({ codeHost }: Pick<Ports, 'codeHost'>, run: Run): Promise<string | undefined> {
  if (run.request.options.plans) return run.commit;
  if (run.pullRequest === undefined) return codeHost.branchTip(run.repository, run.branch);
  const pull = await codeHost.pullRequest(run.repository, run.pullRequest);
  return pull?.open ? pull.head.sha : undefined;
}

/** The plans that a local run brought with it, or else the policy's. Only the run's own while the policy is invalid. */
export async function plansOfRun(ports: Pick<Ports, 'codeHost' | 'timing'>, run: Run): Promise<readonly PlanSource[]> {
  if (run.request.options.plans) return run.request.options.plans;
  try {
    return (await loadPolicy(ports, run.repository)).plans;
  } catch (error) {
    if (problemOf(error).code !== 'POLICY_INVALID') throw error;
    return [{ name: run.plan.name, path: run.plan.path }];
  }
}

/** Uses only the op's own credentials: the declaring plan has not been checked against policy. */
async function accountOf(
  ports: Ports,
  run: Run,
  { line, provider }: Declaration,
  { adapter, op }: Entry,
): Promise<string | undefined> {
  const variables = ports.registry.find(adapter, op)?.credentials.map(({ variable }) => variable);
  if (!variables) return undefined;
  const secrets = await resolveSecretSet(ports.secrets, run.environment, [], variables, ports.redactor);
  const account = await resolveAccount(ports, run, { id: line, adapter, op, provider }, secrets);
  return account && canonicalJson(account);
}

function cached<T>(cache: Map<string, Promise<T>>, key: string, read: () => Promise<T>): Promise<T> {
  const found = cache.get(key) ?? read();
  cache.set(key, found);
  return found;
}
