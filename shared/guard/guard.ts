import { isWrite } from '../approvals/effect.ts';
import { findPlanDocument, type PlanDocument, stateHolds } from '../approvals/plan-document.ts';
import { closeQuestion } from '../approvals/question.ts';
import type { Tenure } from '../lease/lease.ts';
import { dropNotes, ensureHead, type Head } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { showApproved } from '../run/card.ts';
import { closeEarly } from '../run/close-early.ts';
import type { Run } from '../run/items.ts';
import { publishStart } from '../run/publish.ts';
import { runAddress, runScope } from '../run/run-scope.ts';
import { saveOrAgain } from '../run/run-store.ts';
import { takeLease } from '../run/take-lease.ts';
import type { ControlWorld } from '../run/world.ts';
import { judgeAskedWorld } from '../run/world-judgement.ts';
import { type Going, goingOf } from './going.ts';
import { type Honoured, honour, isRejectedMeanwhile, tellBrokenGlass } from './honour.ts';
import { planAgain } from './plan-again.ts';
import { beginRecheck, needsRecheck } from './recheck.ts';
import { isStale, recordStale } from './stale.ts';

/**
 * The approval check: ensures that only the approved plan is applied (P7). Under the lease it checks, in order: this round's `plan.stale`
 * record, the branch and scope head, the decisions, the plan document's digest, the ledger state and, if policy requires a recheck, live
 * state. A stale plan is planned again and needs a new approval.
 */
export async function guard(world: ControlWorld, run: Run): Promise<void> {
  if (run.stopping?.cause === 'superseded') return closeEarly(world, run, 'superseded', 'A newer run superseded this run.', run.stopping.problem);
  const held = await takeLease(world, run);
  if (!held) return;
  // mutation-point: approval.stale-check
  if (await isStale(world, run)) return planAgain(world, run);
  const head = await ensureHead(world, runAddress(run), held.tenure);
  const past = await judgeAskedWorld(world, run, head);
  if (past) return closeEarly(world, run, past.is, past.why);
  const going = await goingOf(world, run);
  if (!going) return;
  const honoured = await honour(world, run, held.tenure, going);
  if (!honoured) return;
  const plan = await findPlanDocument(world.objects, honoured.digest, going.hash);
  if (!plan.document) return closeEarly(world, run, 'failed', plan.problem.message, plan.problem);
  // mutation-point: approval.state-digest
  if (!stateHolds(plan.document.state, await readLedger(world.table, runScope(run)), run.id)) {
    // mutation-point: approval.record-stale
    await recordStale(world, run, 'guard', 'state');
    // mutation-point: approval.replan
    return planAgain(world, run);
  }
  if (needsRecheck(run, going, honoured, held.tenure)) return beginRecheck(world, run, honoured, held.tenure, going);
  await letGo(world, run, { ...held, head, going }, honoured, plan.document);
}

interface Held {
  readonly tenure: Tenure;
  readonly tookOver?: string;
  readonly head: Head;
  readonly going: Going;
}

/** Queues the lines with their approved effects. The task token is completed last, because a large plan takes several steps. */
async function letGo(world: ControlWorld, run: Run, { tenure, tookOver, head, going }: Held, honoured: Honoured, document: PlanDocument): Promise<void> {
  await going.takeScope({ tenure, head, decided: honoured.decisions.length > 0 });
  await dropNotes(world, runScope(run), head.notes);
  await closeQuestion(world, { ...honoured, run: run.id });
  await publishStart(world, run);
  await tellBrokenGlass(world, run, honoured);
  const saved = await saveOrAgain(world, run, { honoured, ...(tookOver === undefined ? {} : { tookOver }) });
  if (await isRejectedMeanwhile(world, saved, run.honoured, going.policy)) return;
  await showApproved(
    world,
    saved,
    honoured.decisions.map(({ person }) => person.name),
  );
  const approved = new Map(document.lines.map((line) => [line.id, line.effects.filter(isWrite)]));
  const entered = await going.prepare(saved, tenure, approved);
  if (entered && saved.guard) await world.machine.succeed(saved.guard.token, { next: 'done' });
}
