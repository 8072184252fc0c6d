import { commandOf } from '../../../shared/advice/command.ts';
import type { Advice } from '../../../shared/errors/advice.ts';
import type { Freeze } from '../../../shared/model/approval/freeze.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import { type HintFlags, readerOf } from './reader.ts';

export interface DecisionCommands {
  readonly approve: string;
  readonly reject: string;
}

export const decisionCommands = (digest: string, flags: HintFlags): DecisionCommands => ({
  approve: commandOf({ verb: 'approve', digest }, readerOf(flags)),
  reject: commandOf({ verb: 'reject', digest }, readerOf(flags)),
});

/** An installation resumes runs by itself. Local runs advance only while a command is running. */
export function afterFreezeAdvice(
  { installation, sharing, command }: HintFlags,
  freeze: Freeze | undefined,
  run: string,
): Advice {
  const when = freeze?.window ? 'once the window is open' : 'after the freeze';
  if (installation !== undefined) return [`The run resumes automatically ${when}.`];
  if (!sharing) return [`${capitalize(when)}, the next apply in this folder resumes the run.`];
  const isRepeatable = sharing === 'job' && command !== 'hotfix' && command !== 'withdraw';
  return [
    'Nothing resumes the run by itself.',
    isRepeatable ? `${capitalize(when)}, run this job again.` : { verb: 'retry', run, when },
  ];
}
