import { LockkeeperError } from '../errors/error.ts';
import { readLease } from '../lease/lease.ts';
import type { Entry } from '../ledger/entry.ts';
import { noteEvent, readHead } from '../ledger/head.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import type { LineResult, Run, RunLine } from '../run/items.ts';
import { loadPolicy } from '../run/load-policy.ts';
import { resumeById } from '../run/resume.ts';
import { environmentsOf } from '../run/run-scope.ts';
import { readRun, readRunLine } from '../run/run-store.ts';
import type { ControlWorld, JobWorld } from '../run/world.ts';
import { after, type Ruler, readRuling, rule } from './ruling.ts';
import { judgeRuler } from './who-may-rule.ts';

/** A manual step waiting for confirmation, with the instructions shown to the user. */
export interface AskedStep {
  readonly run: Run;
  readonly line: RunLine;
  readonly manual: NonNullable<LineResult['manual']>;
}

/** A step that was already confirmed. Confirming it again has no effect. */
export interface DoneStep {
  readonly run: string;
  readonly done: NonNullable<Entry['manual']>;
}

/** `start` is the id of the event or command. `at` is in ISO 8601. */
export interface Word {
  readonly by: Ruler;
  readonly start: string;
  readonly at: string;
}

/**
 * Finds the unfinished run that is waiting for this manual step, or its undo, to be confirmed. The run may still be applying other lines.
 * @throws LockkeeperError USAGE if the line is not a manual step or no run is waiting for it.
 */
export async function findStep(world: Pick<JobWorld, 'table' | 'clock' | 'timing' | 'ids'>, scope: string, line: string): Promise<AskedStep | DoneStep> {
  const head = await readHead(world.table, scope);
  const holder = (await readLease(world, scope))?.holder;
  for (const id of [...(head?.openRuns ?? []), ...(holder === undefined ? [] : [holder])]) {
    const run = await readRun(world.table, id);
    const asked = run && (await readRunLine(world.table, id, line));
    if (!run || run.phase === 'done' || asked?.round !== run.round) continue;
    if (asked.result?.manual) return { run, line: asked, manual: asked.result.manual };
    if (asked.result?.status === 'waiting' && asked.result.waitingFor === 'confirmation') throw notManual(line, asked.spec, asked.result.waitingOn);
  }
  const ledger = await readLedgerLine(world.table, scope, line);
  const done = ledger?.entries.find((entry) => entry.manual)?.manual;
  if (done && head?.settled) return { run: head.settled.run, done };
  if (ledger && ledger.entries.length > 0) throw notManual(line, ledger);
  throw new LockkeeperError({
    code: 'USAGE',
    message: `No run in this scope is waiting for confirmation of line ${line}.`,
    hint: 'Run `lockkeeper apply` to see the manual step, then confirm it.',
  });
}

const notManual = (line: string, { adapter, op }: { readonly adapter: string; readonly op: string }, on?: string): LockkeeperError =>
  new LockkeeperError({
    code: 'USAGE',
    message: `Line ${line} is not a manual step: it uses ${adapter}.${op}.`,
    hint: on === undefined ? 'Only `manual.step` lines can be confirmed.' : `It is waiting for line ${on}. Run \`lockkeeper confirm ${on}\`.`,
  });

/**
 * Records the confirmation, notes it on the scope head, then resumes the run. In this order, a run that is about to pause still sees it (P5).
 * After a crash, repeating the call with the same `start` completes the remaining steps.
 */
export async function confirmStep(world: JobWorld, scope: string, { run, line, manual }: AskedStep, { by, start, at }: Word): Promise<void> {
  const before = await readRuling(world.table, scope, 'confirm', line.spec.id);
  const isAgain = before?.said.endsWith(`#${start}`) === true;
  // A retry must not confirm instructions that changed since the first attempt.
  if (isAgain && before.shown?.mac !== manual.shown.mac) return;
  if (!isAgain) await rule(world, scope, start, { kind: 'confirm', line: line.spec.id, by, at: after(before, at), shown: manual.shown });
  await noteEvent(world, scope, `confirmed ${line.spec.id} ${start}`);
  await resumeById(world, run.id);
  world.log.info('manual step confirmed', { scope, line: line.spec.id, run: run.id, through: by.through });
}

/**
 * Authorizes the user under the current policy, for every environment that the line writes or wrote, then confirms the step. Protected
 * environments require an approver.
 * @returns the id of the resumed run, or of the run that already recorded the step.
 * @throws LockkeeperError USAGE, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, or a code host error.
 */
export async function confirmLine(world: ControlWorld, scope: string, line: string, word: Word): Promise<string> {
  const found = await findStep(world, scope, line);
  if ('done' in found) return found.run;
  const { run, line: asked } = found;
  const policy = await loadPolicy(world, run.repository);
  const ledger = await readLedgerLine(world.table, scope, line);
  const writes = asked.spec.writes ?? ledger?.writes;
  const environments = environmentsOf(run, { ...(writes === undefined ? {} : { writes }), wrote: ledger?.wrote ?? [] });
  await judgeRuler(world, word.by, { repository: run.repository, policy, environments });
  await confirmStep(world, scope, found, word);
  return run.id;
}
