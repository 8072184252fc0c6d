import { say } from '../../../../shared/advice/sentences.ts';
import type { FreezeChange } from '../../../../shared/approvals/set-freeze.ts';
import type { Freeze } from '../../../../shared/model/approval/freeze.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { outcomeOf } from '../../../../shared/render/text/run/outcome.ts';
import { freezeText } from '../../../../shared/store/freezes/active-freeze.ts';
import { maxFreezeDays, readFreeze } from '../../../../shared/store/freezes/freeze.ts';
import { parseUntil } from '../../../../shared/store/overrides/override.ts';
import { type HintFlags, readerOf } from '../../../queries/reader.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import type { FreezeOutcome } from '../../backends/backend.ts';
import type { FreezeCommand, Input, Invocation } from '../../model/input.ts';
import type { CommandHandler } from '../command.ts';

/** `freeze` and `unfreeze`. */
export function freezeCommand(command: FreezeCommand): CommandHandler<Input<'env', 'until' | 'reason'>> {
  return (input, { backend, redactor }) =>
    backend.write('operate', async (writer) => {
      const change = parseFreezeChange({ ...input, command }, writer.store.clock.now(), redactor.mask);
      const before = await readFreeze(writer.store, writer.repository.id, input.env);
      return freezeResult(input.env, { ...(await writer.setFreeze(input, change)), before }, input);
    });
}

/** `mask` removes secrets from the reason, which other users can read. @throws LockkeeperError USAGE for an invalid `until`. */
export function parseFreezeChange(
  { command, until = '', reason = '' }: Pick<Invocation, 'command' | 'until' | 'reason'>,
  now: number,
  mask: (text: string) => string = (text) => text,
): FreezeChange {
  if (command === 'unfreeze') return 'thaw';
  return { until: parseUntil(until, now, maxFreezeDays), reason: mask(reason) };
}

export interface FreezeSummary extends FreezeOutcome {
  readonly before: Freeze | undefined;
}

export function freezeResult(
  environment: string,
  { current, before, resumed = [] }: FreezeSummary,
  flags: HintFlags,
): CommandResult {
  const runs = resumed.map((report) => ({
    run: report.run,
    kind: report.kind,
    status: report.status,
    outcome: outcomeOf(report).title,
  }));
  const rows = current
    ? frozenRows(current, before, flags)
    : [before ? `${environment} is no longer frozen.` : `${environment} was not frozen. Nothing changed.`];
  const runRows = runs.map(({ run, outcome }) =>
    say(readerOf(flags), `Run ${run.slice(0, 12)}: ${outcome}.`, { verb: 'receipt', run, when: 'For details' }),
  );
  const shown = [...rows, ...runRows].map((row) => plain(row, 2000));
  return textResult(shown, { environment, frozen: current ?? null, ...(runs.length === 0 ? {} : { runs }) });
}

function reachText({ sim, installation, sharing }: HintFlags): string {
  if (installation !== undefined) return '';
  return sharing
    ? ' This affects every job and user of this state database.'
    : ` This affects only ${sim ? 'simulated' : 'local'} runs in this folder. To freeze an installation, use --installation.`;
}

function frozenRows(current: Freeze, before: Freeze | undefined, flags: HintFlags): string[] {
  const same = before && before.until === current.until && before.reason === current.reason && before.by === current.by;
  return [
    `${freezeText(current)} New applies are blocked until then; you can still plan and approve.${reachText(flags)}`,
    ...(before && !same ? [`This replaces the previous freeze: ${freezeText(before)}`] : []),
    say(readerOf(flags), { verb: 'unfreeze', scope: { environment: current.environment }, to: 'lift the freeze' }),
  ];
}
