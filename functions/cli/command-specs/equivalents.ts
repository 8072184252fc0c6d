import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Advice } from '../../../shared/errors/advice.ts';
import type { Invocation } from '../model/input.ts';

/** Flags of other tools whose work is a command or a variable here. */
const equivalents: ReadonlyMap<string, Advice> = new Map<string, Advice>([
  ['--destroy', [{ verb: 'destroy', to: 'remove everything that the scope manages' }]],
  ['--approved-by', ['A flag cannot approve. Leave it out.', { verb: 'approve', to: 'approve the plan afterwards' }]],
  ['--confirm', [{ verb: 'confirm', to: 'confirm a manual step' }]],
  ['--receipts', ['Remove it. To share state between machines, set LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY.']],
]);

type GlobalFlags = Partial<Pick<Invocation, 'env' | 'branch' | 'plan' | 'sim' | 'local' | 'stateDir'>> & {
  readonly pr?: number | false;
  readonly installation?: string;
};

/** What to do in place of an unknown flag. The command repeats the user's flags, or it would act on another scope. */
export function equivalentOf(flag: string, { env, pr, ...others }: GlobalFlags): string | undefined {
  const advice = equivalents.get(flag);
  return advice && say({ ...anyReader, ...others, environment: env, pullRequest: pr || undefined }, ...advice);
}
