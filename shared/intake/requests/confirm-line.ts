import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { type LockkeeperError, usageError } from '../../errors/error.ts';
import { resumeById } from '../../lifecycle/control/resume.ts';
import { commandEntryIn } from '../../model/kinds/command.ts';
import { entriesOfKind } from '../../model/ledger/entry.ts';
import type { ManualRecord } from '../../model/ledger/manual-entry.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { environmentsOf, type Run } from '../../model/run/run.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { readLease } from '../../store/lease/lease.ts';
import { noteEvent, readHead } from '../../store/ledger/head.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { type Actor, readOverride, timestampAfter, writeOverride } from '../../store/overrides/override.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { readIntactRun, readRunLine } from '../../store/runs/run-store.ts';

/** A manual step waiting for confirmation, with the instructions shown to the user. */
export interface PendingStep {
  readonly run: Run;
  readonly line: RunLine;
  readonly manual: NonNullable<LineResult['manual']>;
}

/** A step that was already confirmed. Confirming it again has no effect. */
export interface DoneStep {
  readonly run: string;
  readonly done: ManualRecord;
}

/** `start` is the id of the event or command. `at` is in ISO 8601. */
export interface Confirmation {
  readonly by: Actor;
  readonly start: string;
  readonly at: string;
}

/**
 * Finds the unfinished run that is waiting for this manual step, or its undo, to be confirmed. The run may still be applying other lines.
 * @throws LockkeeperError USAGE if the line is not a manual step or no run is waiting for it.
 */
export async function findStep(ports: BasePorts, scope: string, line: string): Promise<PendingStep | DoneStep> {
  const head = await readHead(ports.table, scope);
  const holder = (await readLease(ports, scope))?.holder;
  for (const id of [...(head?.openRuns ?? []), ...(holder === undefined ? [] : [holder])]) {
    const run = await readIntactRun(ports.table, id);
    const runLine = run && (await readRunLine(ports.table, id, line));
    if (!run || hasEnded(run) || runLine?.round !== run.round) continue;
    if (runLine.result?.manual) return { run, line: runLine, manual: runLine.result.manual };
    if (runLine.result?.status === 'waiting' && runLine.result.waitingFor === 'confirmation')
      throw notManual(line, runLine.spec, runLine.result.waitingOn);
  }
  const ledger = await readLedgerLine(ports.table, scope, line);
  const done = entriesOfKind('manual', ledger)[0]?.record;
  if (done && head?.settled) return { run: head.settled.run, done };
  if (commandEntryIn(ledger))
    throw usageError(`No run is waiting for a confirmation of the command in line ${line}.`, {
      verb: 'plan',
      to: 'see its state',
    });
  if (ledger && ledger.entries.length > 0) throw notManual(line, ledger);
  const apply = { verb: 'apply', to: 'see the manual step', note: 'Then confirm it.' } as const;
  throw usageError(`No run in this scope is waiting for confirmation of line ${line}.`, apply);
}

const notManual = (
  line: string,
  { adapter, op }: { readonly adapter: string; readonly op: string },
  on?: string,
): LockkeeperError =>
  usageError(
    `Line ${line} is not a manual step: it uses ${adapter}.${op}.`,
    on === undefined
      ? 'Only a `manual.step` line or an interrupted command can be confirmed.'
      : `It is waiting for line ${on}.`,
    on !== undefined && { verb: 'confirm', line: on, to: 'confirm that one' },
  );

/**
 * Records the confirmation, notes it on the scope head, then resumes the run. In this order, a run that is about to pause still sees it (P5).
 * After a crash, repeating the call with the same `start` completes the remaining steps.
 */
export async function confirmStep(
  ports: BasePorts,
  scope: string,
  { run, line, manual }: PendingStep,
  { by, start, at }: Confirmation,
): Promise<void> {
  const before = await readOverride(ports.table, scope, 'confirm', line.spec.id);
  const isRetry = before?.orderKey.endsWith(`#${start}`) === true;
  // A retry must not confirm instructions that changed since the first attempt.
  if (isRetry && before.shown?.mac !== manual.shown.mac) return;
  if (!isRetry) {
    const override = {
      kind: 'confirm',
      line: line.spec.id,
      by,
      at: timestampAfter(before, at),
      shown: manual.shown,
    } as const;
    await writeOverride(ports, scope, start, override);
  }
  await resumeConfirmed(ports, scope, run, line.spec.id, start);
  ports.log.info('manual step confirmed', { scope, line: line.spec.id, run: run.id, through: by.through });
}

/** The steps that follow a stored confirmation. Safe to repeat. */
export async function resumeConfirmed(
  ports: BasePorts,
  scope: string,
  run: Run,
  line: string,
  start: string,
): Promise<void> {
  await noteEvent(ports, scope, `confirmed ${line} ${start}`);
  await resumeById(ports, run.id);
  // A partial run can wait for the same step as the whole release.
  for (const id of (await readHead(ports.table, scope))?.openRuns ?? [])
    if (id !== run.id && (await readRunLine(ports.table, id, line))?.result?.manual) await resumeById(ports, id);
}

/**
 * Authorizes the user under the current policy, for every environment that the line writes or wrote, then confirms the step. Protected
 * environments require an approver.
 * @returns the id of the resumed run, or of the run that already recorded the step.
 * @throws LockkeeperError USAGE, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, or a code host error.
 */
export async function confirmLine(
  ports: Ports,
  scope: string,
  line: string,
  confirmation: Confirmation,
): Promise<string> {
  const found = await findStep(ports, scope, line);
  if ('done' in found) return found.run;
  const { run, line: runLine } = found;
  const policy = await loadPolicy(ports, run.repository);
  const ledger = await readLedgerLine(ports.table, scope, line);
  const writes = runLine.spec.writes ?? ledger?.writes;
  const environments = environmentsOf(run, { ...(writes === undefined ? {} : { writes }), wrote: ledger?.wrote ?? [] });
  await authorizeActor(ports, confirmation.by, { repository: run.repository, policy, environments });
  await confirmStep(ports, scope, found, confirmation);
  return run.id;
}
