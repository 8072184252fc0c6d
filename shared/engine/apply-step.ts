import { amongApproved } from '../approvals/effect.ts';
import { recordDeed } from '../ledger/deed.ts';
import type { Entry } from '../ledger/entry.ts';
import { useUp } from '../rulings/ruling.ts';
import type { LineResult } from '../run/items.ts';
import { compare } from '../secrets/fingerprint.ts';
import type { Applying } from './applying.ts';
import { deedEntry } from './deed-entry.ts';
import { effectOf, givenOutputs } from './effects.ts';
import type { ManualOp } from './op.ts';
import { type JudgedStep, judgeStep, pendingStep, todoOf } from './step.ts';

/** `moved`: the step's current instructions were not approved. */
export type StepOutcome = LineResult | 'moved';

/**
 * Records a manual step once a user confirms it or the provider shows it as done. Until then the line and its dependents wait. Nothing is
 * written to the provider.
 * The confirmation is consumed after the entry is saved. After a crash in between, the next attempt consumes it.
 */
export async function applyStep(job: Applying, manual: ManualOp): Promise<StepOutcome> {
  const judged = await judgeStep(job, manual);
  const { approved } = job.line.spec;
  if (judged.is === 'todo') {
    const effect = effectOf(job, judged.change, 'todo');
    if (approved && !amongApproved([effect], approved, givenOutputs(job))) return 'moved';
    return waitsForPerson(job, judged);
  }
  const { kind, notes } = judged.is === 'recorded' ? await keep(job, judged) : await record(job, judged, judged.is);
  const { key, label } = judged.change;
  return { status: kind === 'create' ? 'applied' : 'unchanged', changes: [{ key, label, kind, fields: [] }], outputs: {}, notes };
}

/** Does not block: the run ends its round, and the confirmation starts the next one. */
function waitsForPerson(job: Applying, judged: JudgedStep): LineResult {
  const todo = todoOf(job, judged);
  return {
    status: 'waiting',
    waitingFor: 'confirmation',
    changes: [],
    outputs: {},
    problem: pendingStep(job.line.spec.id, todo.manual),
    ...todo,
    ...unused(judged),
  };
}

/** Explains that a confirmation of different instructions does not count. */
function unused({ confirmation }: JudgedStep): Pick<LineResult, 'notes'> {
  if (!confirmation) return {};
  return { notes: { unused: `${confirmation.by.name} confirmed different instructions at ${confirmation.at}` } };
}

interface Kept {
  readonly kind: 'create' | 'unchanged';
  readonly notes: Readonly<Record<string, string>>;
}

/** Records who completed the step, and when. */
async function record(job: Applying, judged: JudgedStep, how: 'confirmed' | 'verified'): Promise<Kept> {
  const { world, scope, run } = job;
  const { confirmation } = judged;
  const told = how === 'confirmed' ? confirmation : undefined;
  const at = told?.at ?? new Date(world.clock.now()).toISOString();
  await save(job, judged, { how, at, ...(told ? { by: told.by.name } : {}) });
  if (told) await useUp(world, scope, run.id, told);
  return { kind: 'create', notes: { done: told ? `confirmed by ${told.by.name}` : 'verified at the provider' } };
}

/** Rewrites a completed step's entry only if its undo instructions, owning line or fingerprint key changed. */
async function keep(job: Applying, judged: JudgedStep): Promise<Kept> {
  const { entry, from, step, shown } = judged;
  const manual = entry?.manual as NonNullable<Entry['manual']>;
  const same = entry?.fingerprint && compare(entry.fingerprint, shown) === 'same' && undoOf(job, step.undo) === manual.undo && !entry.orphan && !from;
  if (!same) await save(job, judged, manual);
  await useUpLeftWord(job, judged);
  return { kind: 'unchanged', notes: {} };
}

/** Consumes a duplicate confirmation, or one left behind by a crash. */
async function useUpLeftWord({ world, scope, run }: Applying, { confirmation }: JudgedStep): Promise<void> {
  if (confirmation) await useUp(world, scope, run.id, confirmation);
}

async function save(job: Applying, judged: JudgedStep, said: Pick<NonNullable<Entry['manual']>, 'how' | 'by' | 'at'>): Promise<void> {
  const { world, scope, tenure, run, guard } = job;
  const { step, identity, entry, from, shown, change } = judged;
  const undo = undoOf(job, step.undo);
  const manual = { title: step.title, how: said.how, at: said.at, ...(said.by === undefined ? {} : { by: said.by }), ...(undo === undefined ? {} : { undo }) };
  const deed = deedEntry(job, { identity, label: change.label, fingerprint: shown, before: entry, manual });
  guard.beforeWrite(world.timing.storeTimeout * (from ? 2 : 1));
  await recordDeed({ writer: world, scope, tenure, run: run.id }, job.ledger, deed, from);
}

const undoOf = ({ world }: Applying, undo: string | undefined): string | undefined => (undo === undefined ? undefined : world.redactor.mask(undo));
