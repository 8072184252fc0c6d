import type { CommandText } from '../../model/iac/tool-work.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { isValue, type ResolvedParams } from '../../model/op/value.ts';
import { command, variables } from '../../plan/params/command-params.ts';
import { entriesAt, partAt, toJsonValue } from '../../plan/params/value-tree.ts';
import { secretsIn } from './stack-params.ts';

export const setupParams = {
  setup: command
    .optional()
    .describe(
      'Runs before the plan, in `path` or the nearest folder above it that the commit has. The files it makes are saved with the plan.',
    ),
  setup_env: variables
    .optional()
    .describe('Variables for `setup` alone, which gets neither the roles nor the secrets of the policy.'),
};

/** Omits pending variables. */
export function stackSetup(given: ResolvedParams): Pick<StackLine, 'setup'> {
  const text = partAt(given, 'setup');
  if (text === undefined) return {};
  const known = entriesAt(given, 'setup_env').flatMap(([name, node]) =>
    isValue(node) && node.kind === 'known' ? [[name, String(node.value)]] : [],
  );
  return {
    setup: {
      text: toJsonValue(text, 'setup') as CommandText,
      environment: Object.fromEntries(known),
      secrets: secretsIn(given['setup_env'] ?? {}),
    },
  };
}
