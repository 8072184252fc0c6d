/** What a merge preview says of a stack that it planned without the real values of its secret inputs. */
import type { Problem } from '../../../errors/error.ts';
import type { StackPlan, ToolFailure } from '../../../model/iac/tool-work.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import { listed } from '../../../text/quoted.ts';

/** A plan without changes needs no warning: it is right whatever values the stand-ins had. */
export function standInWarnings(
  { inexact, unset = {} }: StackSettings,
  plan: Pick<StackPlan, 'changes'> | undefined,
): Problem[] {
  if (!inexact || plan?.changes.length === 0) return [];
  const lacking = [...new Set(Object.values(unset))];
  const sentences = [
    `Planned without the real value of ${listed(inexact)}, so changes to this stack and its dependants may differ after the merge.`,
    ...(lacking.length > 0
      ? [`Variables keep their defaults until \`read_secrets\` has a stand-in for ${listed(lacking)}.`]
      : []),
  ];
  return [{ code: 'SECRET_STAND_IN', message: sentences.join(' ') }];
}

/** The reason to plan the line after the merge. Undefined unless every error is a required variable whose secret has no stand-in. */
export function whyLacksStandIn({ unset = {} }: StackSettings, { diagnostics }: ToolFailure): string | undefined {
  const errors = diagnostics.filter(({ severity }) => severity === 'error');
  const addresses = errors.flatMap(({ title, path = '' }) =>
    title === 'No value for required variable' && Object.hasOwn(unset, path) ? (unset[path] ?? []) : [],
  );
  if (errors.length === 0 || addresses.length < errors.length) return undefined;
  return `\`read_secrets\` has no stand-in for ${listed([...new Set(addresses)])}, which it needs`;
}
