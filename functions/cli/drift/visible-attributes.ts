import { parseShowPattern, type ShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import { LockkeeperError, usageError, withAdvice } from '../../../shared/errors/error.ts';
import { defaultEnvironments, environmentPolicy, policyPath } from '../../../shared/policy/policy.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import type { Invocation } from '../model/input.ts';

/** Combines `--show` with the policy's `drift.show` for `--env`. @throws LockkeeperError USAGE, POLICY_INVALID */
export function visibleAttributes({ show = [], env }: Pick<Invocation, 'show' | 'env'>, cwd: string): ShowPattern[] {
  const fromFlags = show.map((text) => {
    const shown = parseShowPattern(text);
    if (shown !== undefined) return shown;
    const message = `--show expects <type>#<path>, but got ${quoted(text)}.`;
    throw usageError(message, "Example: --show 'aws_instance#tags.Name'.");
  });
  if (env === undefined) return fromFlags;
  const file = readPolicyFile(cwd);
  const [problem] = file?.problems ?? [];
  if (problem !== undefined)
    throw new LockkeeperError(withAdvice(problem, `Fix ${policyPath}, which controls the values that may be shown.`));
  const listed = file?.policy === undefined ? [] : (environmentPolicy(file.policy, env).drift.show ?? []);
  return [...fromFlags, ...listed.flatMap((text) => parseShowPattern(text) ?? [])];
}

export function isKnownEnvironment(env: string, cwd: string): boolean {
  const environments = readPolicyFile(cwd)?.policy?.environments ?? {};
  return defaultEnvironments.includes(env) || Object.hasOwn(environments, env);
}
