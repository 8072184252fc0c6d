import type { Step } from '../../errors/advice.ts';
import { orUndefined } from '../../errors/error.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { ledgerLineCodec } from '../../model/ledger/codec.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { isValidLedgerLine } from '../../model/ledger/stored-shape.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { pruneFilter } from '../../store/runs/undo.ts';

/** A restored line's result, with the failure or the notes of the redeploy that followed. */
export function withRestoreRedeploy(line: RunLine, result: LineResult, lines: readonly RunLine[]): LineResult {
  if (result.notes?.['restored'] === undefined) return result;
  const redeploy = lines.find(
    ({ spec }) => spec.redeploy?.afterRestore && spec.redeploy.lines.includes(line.spec.id),
  )?.result;
  const problem = result.problem ?? redeploy?.problem;
  const failure = redeploy?.problem && { redeploy: 'failed: the next run tries again' };
  return { ...result, notes: { ...result.notes, ...redeploy?.notes, ...failure }, ...(problem && { problem }) };
}

/** A report that is not a receipt, or is damaged, must not keep the undo from ending. */
const ledgerIn = (body: string): readonly LedgerLine[] =>
  orUndefined(() => JSON.parse(body).ledger.filter(isValidLedgerLine).map(ledgerLineCodec.decode)) ?? [];

/** For `undo --restore`: updates of the undone run that the ledger no longer attributes to it. Only its receipt still names them. */
export async function supersededUpdates(
  ports: Ports,
  { request }: Run,
  ledger: readonly LedgerLine[],
): Promise<string[]> {
  const { run: undo, restore } = purposeIf({ request }, 'undo') ?? {};
  const key = restore && undo !== undefined ? (await readRun(ports.table, undo))?.progress.report : undefined;
  const stored = key === undefined ? undefined : await ports.objects.get(key);
  if (!stored) return [];
  const current = new Map(
    ledger.flatMap(({ entries }) => entries.map((entry) => [identityHash(entry), entry] as const)),
  );
  const entries = ledgerIn(stored.body).flatMap((line) => line.entries);
  return entries.flatMap((then) => {
    if (then.updatedBy !== undo || (then.run === undo && then.createdBy !== 'adopted')) return [];
    const now = current.get(identityHash(then));
    if (!now) return `${then.label} (no longer managed)`;
    const isRestored = now.updatedBy === then.previous?.recorded.updatedBy;
    return now.updatedBy === undo || isRestored
      ? []
      : `${then.label} (changed by run ${(now.updatedBy ?? now.run).slice(0, 12)})`;
  });
}

/** For an undo: the commands, actions and manual steps of the undone run, the stacks that it updated and what it recreated. No undo reverts these. */
export function leftByUndo({ request }: Run, ledger: readonly LedgerLine[]): string[] {
  const { run: undo, restore } = purposeIf({ request }, 'undo') ?? {};
  if (undo === undefined) return [];
  return ledger.flatMap(({ entries }) =>
    entries.flatMap((entry) => {
      // `--restore` lists every update that stays.
      if (traitsOfKind(entry).isWhole && !restore && entry.updatedBy === undo && !pruneFilter({ request })(entry))
        return `${entry.label} (it was updated; revert the commit and apply)`;
      if (!restore && entry.replaces?.run === undo)
        return `${entry.label} (it was recreated, and the earlier one cannot be brought back)`;
      const done = doneBy(undo, entry);
      return done === undefined ? [] : `${entry.label} (${done})`;
    }),
  );
}

/** What to do about {@link leftByUndo} and {@link danglingValues}. */
export const stepsAfterUndo = (run: Run, ledger: readonly LedgerLine[], removed: readonly string[]): Step[] => [
  ...pruneSteps(run, ledger),
  ...restoreSteps(run, danglingValues(run, ledger, removed)),
];

/** A prune runs the `destroy` or `undo` of a one-time action. */
function pruneSteps(run: Run, ledger: readonly LedgerLine[]): Step[] {
  const undo = purposeIf(run, 'undo')?.run;
  if (undo === undefined) return [];
  const canBeUndone = (entry: Entry): boolean =>
    doneBy(undo, entry) !== undefined && !['nothing', 'notice'].includes(describeEntry(entry).removal);
  return ledger.flatMap(({ line, entries }) =>
    entries.filter(canBeUndone).map(
      ({ label, orphan }): Step => ({
        verb: 'prune',
        line,
        scope: stepScope(run),
        to: `undo ${label}`,
        ...(!orphan && { first: `remove line ${line} from the plan and apply` }),
      }),
    ),
  );
}

/** @param dangling the result of {@link danglingValues}. */
export const restoreSteps = (run: Run, dangling: readonly string[]): Step[] =>
  dangling.length === 0
    ? []
    : [
        {
          verb: 'undo',
          run: purposeIf(run, 'undo')?.run,
          flags: { restore: true },
          to: 'restore the values that point at a removed line',
          note: 'That also removes what that run created.',
        },
      ];

function doneBy(run: string, entry: Entry): string | undefined {
  const { happened } = describeEntry(entry);
  return happened?.runs.includes(run) ? happened.text : undefined;
}

/** For an undo without `--restore`: updated values that stay and contain an output of one of the `removed` lines. */
export function danglingValues({ request }: Run, ledger: readonly LedgerLine[], removed: readonly string[]): string[] {
  const { run: undo, restore } = purposeIf({ request }, 'undo') ?? {};
  if (undo === undefined || restore) return [];
  return ledger
    .flatMap(({ entries }) => entries)
    .flatMap(({ label, previous }) => {
      const source = previous?.run === undo ? previous.sources.find((line) => removed.includes(line)) : undefined;
      return source === undefined ? [] : `${label} (still points at removed line ${source})`;
    });
}
