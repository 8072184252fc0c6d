import { completeCommands } from '../../../shared/model/run/complete-commands.ts';
import type { Invocation } from '../model/input.ts';

/** Flags of other tools whose work is a command or a variable here. */
const equivalents: ReadonlyMap<string, string> = new Map([
  ['--destroy', 'To remove everything that the scope manages, run `lockkeeper destroy`.'],
  [
    '--approved-by',
    'A flag cannot approve. Leave it out; an approver or a CI job then runs `lockkeeper approve <digest>`.',
  ],
  ['--confirm', 'To confirm a manual step, run `lockkeeper run confirm <line>`.'],
  ['--receipts', 'Remove it. To share state between machines, set LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY.'],
]);

type GlobalFlags = Partial<Pick<Invocation, 'env' | 'branch' | 'plan' | 'sim' | 'local' | 'stateDir'>> & {
  readonly pr?: number | false;
  readonly installation?: string;
};

/** What to do in place of an unknown flag. The command repeats the user's flags, or it would act on another scope. */
export function equivalentOf(flag: string, { env, pr, ...others }: GlobalFlags): string | undefined {
  const text = equivalents.get(flag);
  const context = { ...others, environment: env, pullRequest: pr || undefined };
  return text && completeCommands(text, context);
}
