import { commandOf } from '../../../shared/advice/command.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { type HintFlags, readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Reporter } from '../model/context.ts';
import type { WaitingRun } from '../model/session.ts';

const reasons: Readonly<Record<WaitingRun['reason'], string>> = {
  interrupted: 'was interrupted',
  decided: 'has a decision and is no longer blocked',
  'soak-check': 'is the last check of a soak, and has no runner',
};

/** Names each run that a reading command left alone, in a note and in the JSON key `waiting`. */
export function withWaitingRuns(
  result: CommandResult,
  runs: readonly WaitingRun[],
  flags: HintFlags,
  { note }: Reporter,
): CommandResult {
  if (runs.length === 0) return result;
  const reader = readerOf(flags);
  const steps = (run: string): [Step, Step] => [
    { verb: 'retry', run, to: 'continue it' },
    { verb: 'cancel', run, to: 'drop it' },
  ];
  for (const { run, intent, environment, scope, reason } of runs) {
    const what = `Run ${run.slice(0, 12)} (${intent} of ${plain(environment)}, ${plain(scope)}) ${reasons[reason]}.`;
    note(say({ ...reader, environment }, what, 'This command leaves it waiting.', ...steps(run)));
  }
  const waiting = runs.map((one) => {
    const [retry, cancel] = steps(one.run);
    return { ...one, commands: { continue: commandOf(retry, reader), cancel: commandOf(cancel, reader) } };
  });
  return { ...result, document: { ...result.document, waiting } };
}
