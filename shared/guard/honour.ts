import { readDecisions } from '../approvals/decision.ts';
import type { Problem } from '../errors/error.ts';
import { frozen } from '../freeze/frozen.ts';
import type { Tenure } from '../lease/lease.ts';
import type { Policy } from '../policy/types.ts';
import { judgeAsked, sureOf } from '../run/decided.ts';
import { endAsked, ranOut } from '../run/end-asked.ts';
import { questionOf, type Run } from '../run/items.ts';
import { queueStep } from '../run/phase.ts';
import { releaseAndWake } from '../run/release.ts';
import { logEvent } from '../run/run-log.ts';
import { freedStep, saveOrAgain } from '../run/run-store.ts';
import { toQuestion } from '../run/tell-machine.ts';
import type { ControlWorld } from '../run/world.ts';
import { honourTicked } from '../ticks/honour-ticked.ts';
import { planAgain } from './plan-again.ts';

export type Honoured = NonNullable<Run['honoured']>;

/**
 * Validates the decisions once, under the lease. Later expiry does not stop a running apply; only a resume checks expiry again (P7). Returns
 * undefined if the run may not proceed and has ended or returned to waiting for approval.
 */
export async function honour(
  world: ControlWorld,
  run: Run,
  tenure: Tenure,
  { policy, protects: protectedNow }: { readonly policy: Policy; readonly protects: readonly string[] },
): Promise<Honoured | undefined> {
  const question = questionOf(run);
  const known = run.honoured?.q === question.q ? run.honoured : undefined;
  const protects = [...new Set([...(run.protects ?? []), ...protectedNow])].sort();
  const now = world.clock.now();
  // The check can repeat after a recheck or a crash. Nothing is written until the lines start.
  const begun = known !== undefined && (known.begun === true || known.round !== run.round);
  if (known && !begun && known.decisions.length > 0) {
    // mutation-point: approval.freeze-after-consume
    if (await frozen(world, { ...run, protects })) return backToQuestion(world, run, protects);
  }
  if (known && !begun && run.options.ticked && known.decisions.length === 0) {
    // The environment became protected after the dashboard request, so approval is now required.
    if (protects.length > 0 && (run.protects ?? []).length === 0) return asksFromNow(world, run);
    if (protects.length === 0 && !(await honourTicked(world, run, policy))) return undefined;
  }
  // mutation-point: approval.expiry
  const holds = known && (known.round === run.round || known.decisions.length === 0 || known.expiresAt > now);
  if (holds) return { ...known, fence: tenure.fence, round: run.round, ...(begun && { begun }) };
  // A consumed approval cannot be withdrawn, but it can expire.
  if (known) return end(world, run, 'expired', known.decisions, ranOut(run));
  const { verdict, counted } = await judgeAsked(world, { ...run, protects }, policy);
  // mutation-point: approval.rejected
  if (verdict === 'reject') return end(world, run, 'rejected', await sureOf(world, run, counted));
  if (question.expiresAt <= now) return end(world, run, 'expired', counted, verdict && ranOut(run, await frozen(world, { ...run, protects })));
  // mutation-point: approval.approved-and-unfrozen
  if (verdict === undefined || (await frozen(world, { ...run, protects }))) return backToQuestion(world, run, protects);
  const head = world.codeHost.unverified ? ({ head: 'unverified' } as const) : {};
  return { ...question, decisions: await sureOf(world, run, counted), fence: tenure.fence, round: run.round, ...head };
}

/** Logs a break-glass approval. Call before saving the consumed approval on the run, so a crash cannot skip the alarm. */
export async function tellBrokenGlass(world: ControlWorld, run: Run, honoured: Honoured): Promise<void> {
  if (honoured.head === undefined || (run.honoured?.q === honoured.q && run.honoured.head !== undefined)) return;
  // A CloudWatch alarm matches this text.
  world.log.error('the glass was broken', { run: run.id, environment: run.environment, scope: run.scope });
  await logEvent(world, run, 'glass broken', { detail: honoured.digest });
}

/**
 * Reads the decisions again after the consumed approval is saved, to catch a rejection that arrived during the check. Later rejecters can see
 * that the run has started. Skipped for rounds that resume after a wait.
 * @returns whether the run was ended.
 */
export async function isRejectedMeanwhile(world: ControlWorld, run: Run, known: Run['honoured'], policy: Policy): Promise<boolean> {
  const question = questionOf(run);
  if (run.honoured?.decisions.length === 0 || (known?.q === question.q && known.round !== run.honoured?.round)) return false;
  const answers = await readDecisions(world.table, { ...question, run: run.id });
  // mutation-point: approval.late-rejection
  if (!answers.some(({ verdict }) => verdict === 'reject')) return false;
  const { verdict, counted } = await judgeAsked(world, run, policy);
  if (verdict !== 'reject') return false;
  await end(world, run, 'rejected', await sureOf(world, run, counted));
  return true;
}

async function asksFromNow(world: ControlWorld, run: Run): Promise<undefined> {
  await planAgain(world, run);
  return undefined;
}

async function end(world: ControlWorld, run: Run, status: 'rejected' | 'expired', answers: Honoured['decisions'], problem?: Problem): Promise<undefined> {
  await endAsked(world, run, status, { answers, ...(problem && { problem }) });
  return undefined;
}

/**
 * Parks the run again because an environment is frozen or no valid approval remains (an approver lost access, or another environment became
 * protected). The plan is unchanged, so the same request is reopened and its decisions are validated again later. Saves `protects` so that
 * `processApprovalRequest` reaches the same verdict; otherwise the run would bounce between the two phases.
 */
async function backToQuestion(world: ControlWorld, run: Run, protects: readonly string[]): Promise<undefined> {
  const since = new Date(questionOf(run).expiresAt).toISOString();
  const parked = { phase: 'awaiting' as const, status: 'awaiting', since, step: freedStep(run), protects };
  const asked = await saveOrAgain(world, run, parked, ['honoured', 'recheck', 'cursor']);
  await releaseAndWake(world, asked);
  if (asked.guard) await world.machine.succeed(asked.guard.token, toQuestion(world, asked));
  await queueStep(world, asked);
  return undefined;
}
