import { LockkeeperError } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import type { PlanParseResult } from '../../plan/read/parse.ts';
import { readPlan } from '../../plan/read/read.ts';
import { recipePath } from '../../plan/recipes/schema.ts';
import type { CodeHost, Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { knownSchemes } from '../../secrets/reference.ts';
import { recentReads } from '../../yaml/recent-reads.ts';

/** Each provider costs a request to the code host. */
const maxProviders = 50;

/** Reads a plan with the recipes at the tip of the default branch, never those of a pull request. A plan without recipes needs no request. */
export async function readPlanWithRecipes(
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
export function recipesDigest(lines: readonly ActiveLine[], recipeApis: readonly string[]): string | undefined {
  const affected = lines.filter(
    ({ adapter, params }) => adapter === 'http' && recipeApis.includes(String(params['api'])),
  );
  if (affected.length === 0) return undefined;
  return sha256(canonicalJson(affected.map(({ id, op, params, provider }) => [id, op, params, provider])));
}
