/** An interrupted command waits for a person, as a manual step does. */

import type { Problem } from '../../errors/error.ts';
import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import type { LineResult } from '../../model/run/run-line.ts';
import { confirmCommand } from '../../model/run/suggested-commands.ts';
import { fingerprintOfStep } from '../apply/manual-step.ts';
import type { InspectContext } from '../inspect/context.ts';
import { recreateCommand } from '../inspect/recreate-advice.ts';

type Step = NonNullable<LineResult['manual']>;

/** A confirmation is bound to the attempt, so it cannot cover a later interruption. */
export function interruptionStep(
  job: InspectContext,
  attempt: CommandAttempt,
  how = 'The command was interrupted.',
): Step {
  const { ports, run, line } = job;
  return {
    title: 'Check an interrupted command',
    action: 'do',
    instructions: [
      `${how} (Run ${attempt.run.slice(0, 12)}, commit ${attempt.commit.slice(0, 7)}.)`,
      'Its outcome is unknown: it may have done all of its work, some or none. Check what it did.',
      'If it finished, confirm this step. To run it again, use "recreate" in place of "confirm".',
    ].join('\n'),
    observable: false,
    confirm: confirmCommand(line.spec.id, run),
    shown: fingerprintOfStep(ports, 'do', attempt.run, attempt.at),
  };
}

/** @param how what happened to the job, if this run saw it. */
export const interruptionProblem = ({ run, line: { spec } }: InspectContext, how?: string): Problem => ({
  code: 'COMMAND_INTERRUPTED',
  message: `${how ?? 'The command was interrupted.'} Its outcome is unknown, so Lockkeeper does not repeat it.`,
  hint: run.progress.stopping
    ? `Check what it did. Run \`${recreateCommand([spec.id], run)}\` to run it again. Otherwise the next apply asks whether it finished.`
    : `Check what it did. Run \`${confirmCommand(spec.id, run)}\` if it finished, or \`${recreateCommand([spec.id], run)}\` to run it again.`,
});
