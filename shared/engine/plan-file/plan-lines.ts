/** Reads the lines of a plan file at a commit, without judging them by the policy. */

import { combinedError } from '../../errors/details.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';
import type { ActiveLine, Plan, PlanLine } from '../../model/config/plan.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import type { Run } from '../../model/run/run.ts';
import { activateLines } from '../../plan/activate.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import type { PlanParseResult } from '../../plan/read/parse.ts';
import { readPlan } from '../../plan/read/read.ts';
import { hostNameWarnings } from '../../plan/read/url-warnings.ts';
import { recipePath } from '../../plan/recipes/schema.ts';
import type { CodeHost, Repository } from '../../ports/code-host.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { knownSchemes } from '../../secrets/reference.ts';
import { recentReads } from '../../yaml/recent-reads.ts';
import { sharedSettingWarnings } from '../inspect/shared-settings.ts';
import { migrationOrderWarnings } from './migration-order.ts';

export type PlanLocation = Pick<
  Run,
  'repository' | 'plan' | 'environment' | 'scope' | 'commit' | 'branch' | 'pullRequest'
>;

export interface PlanLines {
  readonly bytes: Uint8Array | string;
  readonly declared: readonly PlanLine[];
  /** Those of the declared lines that the environment has. */
  readonly lines: readonly ActiveLine[];
  /** Also those of adapters without a line. Absent if the lines come from several commits. */
  readonly providers?: Plan['providers'];
  readonly hash: string;
  /** Digest of what recipes contribute to the lines. */
  readonly recipes?: string | undefined;
  readonly rollback?: 'restore' | undefined;
  readonly onFailure?: 'continue' | undefined;
  /** Ids of the lines for other environments. */
  readonly inactive: readonly string[];
  readonly warnings: readonly Problem[];
}

/** @throws LockkeeperError with the first error; `details.problems` lists all. */
export async function readPlanLines(
  ports: Pick<Ports, 'objects' | 'codeHost' | 'variable' | 'registry'>,
  run: PlanLocation,
): Promise<PlanLines> {
  const bytes = await planBytes(ports, run);
  const { plan, problems, warnings } = await readPlanWithRecipes(ports, run.repository, bytes, run.plan.path);
  if (!plan) throw combinedError(problems);
  const usesBase = Buffer.from(bytes).includes('ctx.git.base_branch');
  const context = { ...contextOf(run), ...(usesBase && { baseBranch: await baseBranchOf(ports, run) }) };
  const lines = activateLines(plan, context, ports.registry, ports.variable);
  refuseLargeLines(lines);
  const active = new Set(lines.map(({ id }) => id));
  const recipes = recipesDigest(lines, plan.recipeApis ?? []);
  return {
    bytes,
    declared: plan.lines,
    providers: plan.providers,
    hash: plan.hash,
    recipes,
    rollback: plan.rollback,
    onFailure: plan.onFailure,
    lines,
    inactive: plan.lines.map(({ id }) => id).filter((id) => !active.has(id)),
    warnings: [
      ...warnings,
      ...hostNameWarnings(plan, context),
      ...sharedSettingWarnings(ports, plan, lines, context),
      ...migrationOrderWarnings(ports, plan, [{ context, lines }]),
    ],
  };
}

/** The pull request's target, or else the default branch. A local run has no code host to ask, so it reads a variable. */
async function baseBranchOf(
  { codeHost, variable }: Pick<Ports, 'codeHost' | 'variable'>,
  { repository, pullRequest }: PlanLocation,
): Promise<string> {
  const pull = pullRequest === undefined ? undefined : await codeHost.pullRequest(repository, pullRequest);
  const given = ['LOCKKEEPER_CTX_BASE_BRANCH', 'GITHUB_BASE_REF', 'CI_MERGE_REQUEST_TARGET_BRANCH_NAME'];
  return pull?.base ?? given.map((name) => variable?.(name)).find(Boolean) ?? repository.defaultBranch;
}

/** Leaves room for the result in the line's table item. */
const maxParamsBytes = 200 * 1024;

function refuseLargeLines(lines: readonly ActiveLine[]): void {
  const large = lines.find((line) => Buffer.byteLength(JSON.stringify(line.params)) > maxParamsBytes);
  if (!large) return;
  throw codedError('LINE_TOO_LARGE', `The parameters of line ${large.id} take more than ${maxParamsBytes / 1024} KB.`);
}

async function planBytes(ports: Pick<Ports, 'objects' | 'codeHost'>, run: PlanLocation): Promise<Uint8Array | string> {
  if (run.plan.object !== undefined) {
    const object = await ports.objects.get(run.plan.object);
    if (object) return object.body;
  } else {
    const bytes = await planFileAt(ports.codeHost, run.repository, run.plan.path, run.commit);
    if (bytes === 'not-a-file')
      throw codedError('PLAN_MISSING', `${run.plan.path} at commit ${run.commit.slice(0, 7)} is not a regular file.`);
    if (bytes) return bytes;
  }
  throw codedError('PLAN_MISSING', `Commit ${run.commit.slice(0, 7)} has no ${run.plan.path}.`);
}

/** Each provider costs a request to the code host. */
const maxProviders = 50;

/** Reads a plan with the recipes at the tip of the default branch, never those of a pull request. A plan without recipes needs no request. */
async function readPlanWithRecipes(
  { codeHost, registry }: Pick<Ports, 'codeHost' | 'registry'>,
  repository: Repository,
  bytes: Uint8Array | string,
  path: string,
): Promise<PlanParseResult> {
  const { withBuiltins, providers } = readWithBuiltins(bytes, path, registry);
  if (providers.size === 0) return withBuiltins;
  if (providers.size > maxProviders)
    throw new LockkeeperError({
      code: 'PLAN_TOO_LARGE',
      message: `${path} uses recipes of ${providers.size} providers. The limit is ${maxProviders}.`,
    });
  const files = await fetchRecipes(codeHost, repository, [...providers]);
  return files.size === 0 ? withBuiltins : readPlan(bytes, path, registry, (provider) => files.get(provider));
}

interface FirstRead {
  readonly withBuiltins: PlanParseResult;
  /** The providers whose recipes the plan uses. */
  readonly providers: ReadonlySet<string>;
}

const recentPlans = new WeakMap<OpRegistry, ReturnType<typeof recentReads<FirstRead>>>();

function readWithBuiltins(bytes: Uint8Array | string, path: string, registry: OpRegistry): FirstRead {
  const recent = recentPlans.get(registry) ?? recentReads<FirstRead>();
  recentPlans.set(registry, recent);
  // Plugins add adapters and schemes while the process runs.
  return recent(bytes, [path, registry.adapters(), knownSchemes()].join('\0'), () => {
    const providers = new Set<string>();
    return { withBuiltins: readPlan(bytes, path, registry, (provider) => void providers.add(provider)), providers };
  });
}

async function fetchRecipes(
  codeHost: CodeHost,
  repository: Repository,
  providers: readonly string[],
): Promise<ReadonlyMap<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>();
  const tip = await codeHost.defaultTip(repository);
  if (tip === undefined) return files;
  await Promise.all(
    providers.map(async (provider) => {
      const file = await codeHost.file(repository, recipePath(provider), tip);
      if (file === 'not-a-file')
        throw new LockkeeperError({
          code: 'PLAN_INVALID',
          message: `${recipePath(provider)} on ${repository.defaultBranch} must be a regular file.`,
        });
      if (file !== undefined) files.set(provider, file);
    }),
  );
  return files;
}

/** Hashes the requests and API settings that recipes give the lines, so comments and unused ops do not count. Undefined without recipes. */
function recipesDigest(lines: readonly ActiveLine[], recipeApis: readonly string[]): string | undefined {
  const affected = lines.filter(
    ({ adapter, params }) => adapter === 'http' && recipeApis.includes(String(params['api'])),
  );
  if (affected.length === 0) return undefined;
  return sha256(canonicalJson(affected.map(({ id, op, params, provider }) => [id, op, params, provider])));
}
