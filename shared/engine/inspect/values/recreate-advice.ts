import type { Advice, Step } from '../../../errors/advice.ts';
import { isText, type Params } from '../../../model/config/plan.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { stepScope } from '../../../model/run/advice/run-steps.ts';
import type { Run } from '../../../model/run/run.ts';
import { outputsIn } from '../../../plan/references.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readLinesOfRound } from '../../../store/runs/run-store.ts';
import { listed } from '../../../text/quoted.ts';
import type { InspectContext } from '../ownership/context.ts';
import { holdsOnceOutputs } from './stored-once.ts';

type Job = Pick<InspectContext, 'ports' | 'run'>;

/** One step for all lines, since each recreate revokes a credential that its consumers must be able to replace. */
export function recreateStep(lines: readonly string[], run: Run): Step {
  const scope = stepScope(run);
  return lines.length === 1
    ? { verb: 'recreate', line: lines[0], scope }
    : { verb: 'apply', scope, flags: { recreate: lines } };
}

export const reseedStep = (line: string, run: Run): Step => ({
  ...recreateStep([line], run),
  note: 'That runs the whole seed again on the existing data, which can duplicate rows.',
});

export const rebuildStep = (lines: readonly string[], run: Run): Step => ({
  ...recreateStep(lines, run),
  note: 'That deletes the database’s data.',
});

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

/** The advice and details of OUTPUT_UNAVAILABLE. Offers no step for a producer that this scope may not recreate. */
export async function recreateAdvice(
  job: Job & Pick<InspectContext, 'scope'>,
  needed: readonly string[],
): Promise<{ advice: Advice; producers: string[] }> {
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
      advice: [`This scope did not create ${listed(foreign, 'and')} and cannot recreate it. Instead, ${useSecret}`],
    };
  const [gets, revokes] = producers.length === 1 ? ['a new value', 'the old one'] : ['new values', 'the old ones'];
  return {
    producers,
    advice: [{ ...recreateStep(producers, run), to: `get ${gets}`, note: `That revokes ${revokes}. Or ${useSecret}` }],
  };
}
