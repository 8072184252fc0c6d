import { z } from 'zod';
import type { Params, ReleaseContext } from '../../model/config/plan.ts';
import { invalid } from '../../plan/params/param.ts';

export const targets = ['preview', 'production', 'development'] as const;
export type Target = (typeof targets)[number];

export const isTarget = (text: unknown): text is Target => targets.some((target) => target === text);

export const defaultTarget = (context: ReleaseContext): 'production' | 'preview' =>
  context.environment === 'production' ? 'production' : 'preview';

export const everyBranch = '*';

/**
 * Returns the line's target or custom environment. It must be a literal, because policy is checked before references are resolved.
 * @throws LockkeeperError PARAM_INVALID for a reference or an unknown target.
 */
export function targetOf(params: Params, context: ReleaseContext): string {
  if (params['custom_environment'] !== undefined) return customTarget(params);
  const written = params['target'] ?? defaultTarget(context);
  if (isTarget(written)) return written;
  throw invalid(
    `\`target\` must be one of ${targets.join(', ')}, and cannot be a reference or secret. For a custom environment use \`custom_environment\`.`,
  );
}

/** Returns the line's branch, which defaults to the current one for previews. @throws LockkeeperError PARAM_INVALID if a branch is set for another target. */
export function branchDefault(params: Params, target: string, context: ReleaseContext): Params[string] {
  const written = params['branch'];
  if (target === 'preview') return written === '' ? everyBranch : (written ?? context.branch);
  if (written === undefined || written === '' || written === everyBranch) return everyBranch;
  throw invalid(`\`branch\` applies only to target preview. Remove it for target ${target}.`);
}

export const customEnvironment = z
  .string()
  .min(1)
  .optional()
  .describe('Name of a custom environment of the project, such as `staging`.');

function customTarget({ custom_environment: name, target = name }: Params): string {
  if (typeof name !== 'string' || !/^[\w.-]+$/.test(name))
    throw invalid('`custom_environment` must be a literal name, such as `staging`.');
  if (isTarget(name.toLowerCase()))
    throw invalid(`\`${name}\` is a built-in Vercel environment. Remove \`custom_environment\`.`);
  if (target !== name) throw invalid('Set either `target` or `custom_environment`, not both.');
  return name;
}
