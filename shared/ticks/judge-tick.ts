import { findEffects, writingOf } from '../approvals/effects-document.ts';
import { effectsDigest, findPlanDocument } from '../approvals/plan-document.ts';
import { type Row, rowOf } from '../dashboard/row.ts';
import type { Tick } from '../dashboard/tick.ts';
import type { Problem } from '../errors/error.ts';
import { frozen, frozenProblem } from '../freeze/frozen.ts';
import { mainScope } from '../plan/scope.ts';
import { withNeeds } from '../plan/with-needs.ts';
import type { Repository } from '../ports/code-host.ts';
import type { NewRun } from '../run/create-run.ts';
import type { Run } from '../run/items.ts';
import { loadPlan, protectedBy } from '../run/load-plan.ts';
import { loadPolicy } from '../run/load-policy.ts';
import { readRun } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import { rowKey } from '../table/keys.ts';
import type { RowBox } from './ticked.ts';
import { whyNotTick } from './who-may-tick.ts';

/** An apply or repair request. */
export type RowTick = Tick & { readonly box: RowBox };

export interface TickAllowed {
  /** The run to create. */
  readonly run: Omit<NewRun, 'options'>;
  /** A run that awaits approval for the same changes. The request approves it instead of starting another. */
  readonly asking?: Run;
}

/**
 * Checks that the checkbox is current, no run is in progress, there is no freeze and the user is authorized. Markers can be edited, so only
 * data that matches the stored row is trusted.
 * @throws code host, plan file and policy errors.
 */
export async function judgeTick(world: ControlWorld, tick: RowTick, repository: Repository, login: string): Promise<TickAllowed | Problem> {
  const found = await world.table.get(rowKey(repository.id, tick.plan, tick.environment, tick.line));
  const row = found && rowOf(found);
  const old = whyOld(tick, row);
  // mutation-point: dashboard.stale-request
  if (old) return old;
  const open = row?.open && (await readRun(world.table, row.open.run));
  if (open && open.phase !== 'done' && row?.open?.rests !== 'asking') return atWork(open);
  const run = await runOf(world, tick, repository);
  if ('code' in run) return run;
  const protects = await protectedOf(world, tick, run);
  const freeze = await frozen(world, { repository, environment: tick.environment, protects });
  if (freeze) return frozenProblem(freeze);
  const policy = await loadPolicy(world, repository);
  const refused = await whyNotTick(world, policy, { ...run, protects }, login);
  // mutation-point: dashboard.authorize
  if (refused) return refused;
  const asking = open && tick.box === 'apply' && (await asksAbout(world, open, tick.digest)) ? { asking: open } : {};
  return { run, ...asking };
}

function whyOld({ box, digest, run }: RowTick, row: Row | undefined): Problem | undefined {
  const now = box === 'apply' ? row?.pending : row?.drift;
  if (now?.digest === digest && now.run === run) return undefined;
  const message = now === undefined ? 'The row no longer has these changes.' : 'The row has changed since the checkbox was shown.';
  return { code: 'TICK_STALE', message };
}

const atWork = ({ id, phase }: Run): Problem => ({
  code: 'RUN_NOT_OVER',
  message: `Run ${id.slice(0, 12)} is still in progress (${phase}).`,
  hint: 'When the run finishes, review the row and select its checkbox again.',
});

/** Targets the current tip of the default branch. The row may be from an older commit, so the new plan is later compared with it. */
async function runOf(world: ControlWorld, { plan, environment }: RowTick, repository: Repository): Promise<Omit<NewRun, 'options'> | Problem> {
  const branch = repository.defaultBranch;
  const commit = await world.codeHost.branchTip(repository, branch);
  const path = (await loadPolicy(world, repository)).plans.find(({ name }) => name === plan)?.path;
  if (commit === undefined || path === undefined) return { code: 'PLAN_MISSING', message: `Plan ${plan} is no longer in lockkeeper.yaml on ${branch}.` };
  return { intent: 'follow', repository, plan: { name: plan, path }, environment, scope: mainScope, commit, branch };
}

/** The protected environments that the requested lines change, under the current plan and policy. */
async function protectedOf(world: ControlWorld, { digest }: RowTick, run: Omit<NewRun, 'options'>): Promise<string[]> {
  const ticked = (await findEffects(world.objects, digest)).map(({ id }) => id);
  const loaded = await loadPlan(world, run);
  return protectedBy(world, run, { ...loaded, lines: withNeeds(loaded.lines, ticked) });
}

/** Whether the run awaits approval for exactly the requested changes. */
async function asksAbout(world: ControlWorld, { phase, question }: Run, digest: string): Promise<boolean> {
  if (phase !== 'awaiting' || !question) return false;
  const { document } = await findPlanDocument(world.objects, question.digest);
  return document !== undefined && effectsDigest({ lines: writingOf(document.lines) as typeof document.lines }) === digest;
}
