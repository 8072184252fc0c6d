import { stateFlags } from '../../../shared/model/run/complete-commands.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import type { Reporter } from '../model/context.ts';
import type { CommandResult } from '../model/result.ts';
import type { WaitingRun } from '../model/session.ts';
import type { HintFlags } from './next-command.ts';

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
  const waiting = runs.map((one) => {
    const rest = `${one.run.slice(0, 12)}${stateFlags(flags)}`;
    return { ...one, commands: { continue: `lockkeeper run retry ${rest}`, cancel: `lockkeeper run cancel ${rest}` } };
  });
  for (const { run, intent, environment, scope, reason, commands } of waiting)
    note(
      `Run ${run.slice(0, 12)} (${intent} of ${plain(environment)}, ${plain(scope)}) ${reasons[reason]}. This command leaves it waiting. To continue it, run \`${commands.continue}\`. To drop it, run \`${commands.cancel}\`.`,
    );
  return { ...result, document: { ...result.document, waiting } };
}
