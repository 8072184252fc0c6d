import type { ReleaseContext } from '../model/config/plan.ts';
import { shortSlugOf, slugOf } from './scope.ts';

/** The `${ctx.…}` variables. A getter returns undefined if the run has no such value. */
const variables = {
  'ctx.env': (context) => context.environment,
  'ctx.scope': (context) => context.scope,
  'ctx.slug': (context) => slugOf(context.scope),
  'ctx.short_slug': (context) => shortSlugOf(context.scope),
  'ctx.git.branch': (context) => context.branch,
  'ctx.git.base_branch': (context) => context.baseBranch,
  'ctx.git.sha': (context) => context.sha,
  'ctx.git.short_sha': (context) => context.sha.slice(0, 7),
  'ctx.pr.number': (context) => context.pullRequest?.toString(),
} as const satisfies Record<string, (context: ReleaseContext) => string | undefined>;

export const variableNames: readonly string[] = Object.keys(variables);

/** Matches an unescaped `${` that is neither a known variable nor an output. Used in the JSON Schema. */
export const unknownPlaceholderPattern = new RegExp(
  `(^|[^$])\\$\\{(?!(${variableNames.map((name) => name.replaceAll('.', '\\.')).join('|')}|lines\\.[a-z][a-z0-9_-]*\\.[^{}\\s]+)\\})`,
);

export const isVariable = (name: string): boolean => Object.hasOwn(variables, name);

/** Returns undefined if the variable is unknown or has no value in this run. */
export const variableValue = (name: string, context: ReleaseContext): string | undefined =>
  isVariable(name) ? variables[name as keyof typeof variables](context) : undefined;
