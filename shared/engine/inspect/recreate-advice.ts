import { isText, type Params } from '../../model/config/plan.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { scopeFlagsOf } from '../../model/run/run-steps.ts';
import { outputsIn } from '../../plan/references.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { listed } from '../../text/quoted.ts';
import { shellQuote } from '../../text/shell-quote.ts';
import type { InspectContext } from './context.ts';
import { holdsOnceOutputs } from './stored-once.ts';

type Job = Pick<InspectContext, 'ports' | 'run'>;

/** One command for all lines, since each recreate revokes a credential that its consumers must be able to replace. */
export function recreateCommand(lines: readonly string[], run: Run): string {
  const names = lines.map(shellQuote);
  const words =
    names.length === 1
      ? `resource recreate ${names[0]}`
      : `apply ${names.map((name) => `--recreate ${name}`).join(' ')}`;
  return `lockkeeper ${words}${scopeFlagsOf(run)}`;
}

/** Ends a sentence. */
export const reseedAdvice = (line: string, run: Run): string =>
  `run \`${recreateCommand([line], run)}\`. That runs the whole seed again on the existing data, which can duplicate rows.`;

/** Adds the producers whose unavailable one-time outputs share a string with those of `producers`: that string can only be written whole. */
export function producersToRecreate(
  job: Job,
  producers: readonly string[],
  lines: readonly { params: Params }[],
  ledger: readonly LedgerLine[],
): string[] {
  const hasOnce = (line: string, output: string) =>
    entriesOf(ledger, line).filter(({ onceFingerprints }) => onceFingerprints?.[output] !== undefined);
  const strings = lines.flatMap(({ params }) => templatesIn(params)).map((value) => outputsIn({ value }));
  const all = new Set(producers);
  for (const producer of all) {
    for (const outputs of strings.filter((some) =>
      some.some(({ line, output }) => line === producer && hasOnce(line, output).length > 0),
    )) {
      for (const { line, output } of outputs)
        if (hasOnce(line, output).some((entry) => !holdsOnceOutputs(job, entry))) all.add(line);
    }
  }
  return [...all];
}

const entriesOf = (ledger: readonly LedgerLine[], id: string): LedgerLine['entries'] =>
  ledger.find(({ line }) => line === id)?.entries ?? [];

function templatesIn(value: Params[string]): Params[string][] {
  if (typeof value !== 'object' || value === null) return [];
  return isText(value) ? [value] : Object.values(value).flatMap((child) => templatesIn(child as Params[string]));
}

/** The hint and details of OUTPUT_UNAVAILABLE. Suggests no command for a producer that this scope may not recreate. */
export async function recreateAdvice(
  job: Job & Pick<InspectContext, 'scope'>,
  needed: readonly string[],
): Promise<{ hint: string; producers: string[] }> {
  const { ports, run, scope } = job;
  const ledger = await readLedger(ports.table, scope);
  const lines = (await readLinesOfRound(ports.table, run)).map(({ spec }) => spec);
  const producers = producersToRecreate(job, needed, lines, ledger);
  const foreign = producers.filter(
    (line) => !entriesOf(ledger, line).some((entry) => entry.createdBy === 'lockkeeper'),
  );
  const useSecret = 'keep the value in a secret store and reference it with { secret }.';
  if (foreign.length > 0)
    return {
      producers,
      hint: `This scope did not create ${listed(foreign, 'and')} and cannot recreate it. Instead, ${useSecret}`,
    };
  const gets =
    producers.length === 1 ? 'a new value, which revokes the old one' : 'new values, which revokes the old ones';
  return { producers, hint: `Run \`${recreateCommand(producers, run)}\` to get ${gets}. Or ${useSecret}` };
}
