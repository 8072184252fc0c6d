/** `--visibility` for a policy that exists already. */

import { isDeepStrictEqual } from 'node:util';
import { orUndefined } from '../../../shared/errors/error.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { type PolicyDraft, policyOfDraft, withPolicyValue } from './draft.ts';
import type { Answers } from './model/doubts.ts';

const path = ['environments', 'preview', 'commands', 'failure_output'];

export const outputFor = (visibility: Answers['visibility']): string => (visibility === 'private' ? 'shown' : 'hidden');

/** Undefined if previews may run no commands. */
export function previewOutputOf({ environments }: Policy): string | undefined {
  const commands = environments['preview']?.commands;
  return commands && (commands.failureOutput ?? 'hidden');
}

/**
 * Undefined if the policy needs no edit, or cannot get this one alone. It never allows commands.
 * @param policy its text, if that is not written yet.
 */
export function visibilityEdit(
  cwd: string,
  visibility: Answers['visibility'],
  policy?: string,
): PolicyDraft | undefined {
  if (visibility === undefined) return undefined;
  return orUndefined(() => {
    const start: PolicyDraft = { edits: [], policy };
    const before = policyOfDraft(cwd, start);
    if ([undefined, outputFor(visibility)].includes(previewOutputOf(before))) return undefined;
    const draft = withPolicyValue(cwd, start, path, outputFor(visibility));
    const othersIn = ({ environments }: Policy): object => ({
      ...environments['preview']?.commands,
      failureOutput: '',
    });
    return isDeepStrictEqual(othersIn(before), othersIn(policyOfDraft(cwd, draft))) ? draft : undefined;
  });
}
