import type { HoldAnswer } from '../../../../events/hold-command.ts';
import { maskUrlPasswords } from '../../../../shared/redact/url-passwords.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import type { HintFlags } from '../../../queries/reader.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import type { HoldChange } from '../../backends/backend.ts';
import { isSharedJob } from '../../ci/shared-job.ts';
import { chosenPlan, type Input } from '../../model/input.ts';
import type { CommandHandler } from '../command.ts';

type HoldInput = Input<'env', 'reason'>;

/** `hold` and `unhold`. */
export function holdCommand(verb: HoldChange['verb']): CommandHandler<HoldInput> {
  return async (input, context) => {
    const change = parseHoldChange(verb, input, context.redactor.mask);
    const inJob = isSharedJob(input, context.environment);
    return context.backend.write('operate', async (writer) => {
      const jobUser = inJob ? await (await import('./ci-hold.ts')).holdingUser(verb, input.env, context) : undefined;
      return holdResult(input.env, await writer.changeHolds(change, jobUser), input);
    });
  };
}

/** Takes the plan and commit only from flags, never from the checkout or CI's variables. */
export function parseHoldChange(
  verb: HoldChange['verb'],
  { env: environment, sha, reason = '', ...selector }: Pick<HoldInput, 'env' | 'plan' | 'planGiven' | 'sha' | 'reason'>,
  mask: (text: string) => string,
): HoldChange {
  const named = chosenPlan(selector);
  return { verb, environment, plan: named, sha, reason: maskUrlPasswords(mask(reason)).slice(0, 1000).toWellFormed() };
}

const ownFolderText =
  'This affects only local runs in this folder. To hold an installation, use --installation. To hold CI, set LOCKKEEPER_STATE (or LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY).';

export function holdResult(environment: string, { holds, texts }: HoldAnswer, flags: HintFlags): CommandResult {
  const isOwnFolder = flags.installation === undefined && !flags.sharing && holds.some(({ lifted }) => !lifted);
  const notes = [...texts.map((text) => plain(text, 2000)), ...(isOwnFolder ? [ownFolderText] : [])];
  return textResult(notes, { environment, releaseHolds: holds, notes });
}
