import type { LineCommandRequest } from '../../../events/line-command.ts';
import type { Input, LineVerb, RunCommand } from '../model/input.ts';
import { buildLineCommand, ledgerOptions } from '../model/input.ts';
import { runResult, withTimeout } from '../output/run-result.ts';
import type { CommandHandler } from './command.ts';

type RunInput = Input<never, 'reconcile' | 'recreate' | 'wait' | 'waitTimeout' | 'line' | 'all' | 'yes'>;

/** `plan`, `apply`, `destroy`, `prune` and `recover`: starts a run and waits until it pauses or finishes. */
export function runCommand(intent: RunCommand, lineCommand?: LineCommandRequest): CommandHandler<RunInput> {
  return async (input, { backend }) => {
    const { reconcile = false, recreate } = input;
    const options = { reconcile, ...(recreate && { recreate: [...recreate] }), ...ledgerOptions({ ...input, command: intent }) };
    const { report, facts, timeout } = await backend.run({ ...input, intent, options, lineCommand });
    const result = runResult(report, input, facts);
    return timeout ? withTimeout(result, timeout) : result;
  };
}

/** `adopt`, `accept`, `reconcile`, `recreate` and `confirm`: an apply with an instruction for one line. */
export function applyLineCommand(verb: LineVerb): CommandHandler<Input<'line', 'until' | 'reason'>> {
  return (input, context) => runCommand('apply', buildLineCommand(input, verb))(input, context);
}
