import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { fullDiff } from '../../../shared/iac/diff/full-diff.ts';
import { stackTool } from '../../../shared/iac/stack-tools.ts';
import { hasWrites, unapprovedAddresses, unownedAddresses } from '../../../shared/iac/values/compare-changes.ts';
import { planSizeProblem } from '../../../shared/iac/values/plan-size.ts';
import type { EncryptedObjectRef, StackPlan, StackResult, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { pathInSource } from '../checkout/source.ts';
import { rethrowWith, ToolFailed } from '../diagnostics/tool-failed.ts';
import { createToolLog, type ToolLog } from '../diagnostics/tool-log.ts';
import type { JobContext, JobDriver } from '../driver/driver.ts';
import { checkSource, withGapNamed } from './check-source.ts';
import { checkState, rejectExistingDeletions } from './check-state.ts';
import type { PlanToApply, StackDriver, StackSupport } from './driver.ts';
import { inTurn, namesFixedArchive } from './fixed-archives.ts';
import {
  type GeneratedFiles,
  generateFiles,
  restoreGenerated,
  splitSavedPlan,
  withGenerated,
} from './generated-files.ts';
import { rejectBlockedPlan, restoreRevision, withFixedState } from './in-cluster.ts';
import { versionsToInstall, versionWarning } from './versions.ts';

interface Generating {
  /** For a tool that writes stacks' folders itself: the step that does, unless this commit has no use for it. */
  generator?(job: JobContext<ToolWork>, tree: SourceTree): (() => Promise<void>) | undefined;
}

/** The job of a tool that plans and applies stacks. It writes only what was approved. */
export const stackJob = (support: StackSupport & Generating): JobDriver<ToolWork> => ({
  async run(job) {
    const { work, source, install, log } = job;
    log.live.show(`Preparing ${work.tool}. Messages that could hold a sensitive value appear when the job ends.`);
    // Verify the saved plan first, so that nothing runs if it was altered.
    const { approved, generated } = await loadApprovedPlan(job);
    const { tree, texts } = await checkOut(job, support);
    const generate = approved ? undefined : support.generator?.(job, tree);
    if (!work.setup && !generate && !generated) pathInSource(source, source, work.root.path, 'folder');
    // A commit chooses only the version of a tool, never where it comes from.
    if (install)
      for (const [tool, version] of versionsToInstall(tree, work, support, approved?.file))
        await install(stackTool(tool), version);
    try {
      if (generated) await restoreGenerated(job, tree, generated, () => checkOut(job, support));
      const files = generated ?? (await generateFiles(job, tree, generate));
      const root = pathInSource(source, source, work.root.path, 'folder');
      const driver = withFixedState(support.open({ ...job, tree, root, run: job.runIn(root) }), work);
      const version = await driver.version();
      const mismatch = versionWarning(tree, work, version);
      if (mismatch !== undefined) job.warn({ code: 'TOOL_WARNING', message: mismatch });
      await driver.prepare(approved);
      const run = (): Promise<StackResult> => planOrApply(job, driver, version, approved);
      const takesTurns = namesFixedArchive(root, [...texts, JSON.stringify(work.variables)]);
      const result = await (takesTurns ? inTurn(job.ending, run) : run());
      return result.did === 'planned' ? { ...result, plan: withGenerated(result.plan, files) } : result;
    } catch (error) {
      throw withGapNamed(error, tree, log.text());
    }
  },
});

async function checkOut(
  job: JobContext<ToolWork>,
  support: StackSupport,
): Promise<{ tree: SourceTree; texts: string[] }> {
  const tree = await job.checkOut();
  const texts = checkSource(tree, job.source, job.work);
  support.checkSource?.(tree, job.source, job.work);
  return { tree, texts };
}

async function planOrApply(
  { work, log, observe, ask }: JobContext<ToolWork>,
  driver: StackDriver,
  version: string,
  approved: PlanToApply | undefined,
): Promise<StackResult> {
  log.live.show(work.restores ? 'Restoring an earlier revision.' : approved ? 'Checking the saved plan.' : 'Planning.');
  if (work.restores) return { did: 'applied', ...(await restoreRevision({ observe }, driver, work.restores)) };
  if (approved === undefined) await driver.planAhead?.();
  const limits = await checkState({ work, observe, ask }, driver);
  const readBack = async (): Promise<void> =>
    observe(work.expects === undefined ? undefined : await driver.readState());
  if (approved !== undefined) {
    showApply(log, approved);
    return { did: 'applied', ...(await driver.apply(approved).finally(readBack)) };
  }
  const plan = withDiff(work, await driver.plan(version), log);
  const tooLarge = planSizeProblem(plan);
  if (tooLarge) throw new ToolFailed({ cause: 'output-too-large', message: tooLarge });
  if (work.do === 'plan') return { did: 'planned', plan };
  rejectUnapprovedChanges(work, plan, log);
  rejectSecretAddresses(work, plan);
  rejectRepair(work, plan);
  rejectBlockedPlan(work, limits, plan);
  rejectExistingDeletions(work, limits, plan);
  // Tools write even without changes: a revision, a label or refreshed values. Nobody has seen that, and no hold stops it.
  const isIdle = !work.destroys && !hasWrites(plan.changes);
  if (!isIdle) showApply(log, plan);
  const { changes, state } = plan;
  const result = isIdle ? driver.leaveAsIs(plan) : driver.apply({ changes, ...(state && { state }) });
  return { did: 'applied', plan, ...(await result.catch(rethrowWith({ planned: plan })).finally(readBack)) };
}

/** Changes to a line's own records have no values to compare, but `show --full` needs a diff of every plan that writes. */
const withDiff = (work: ToolWork, plan: StackPlan, log: ToolLog): StackPlan =>
  work.diff && !plan.diff && hasWrites(plan.changes)
    ? { ...plan, diff: fullDiff(plan.changes, new Map(), log.maskValue) }
    : plan;

function showApply({ live }: ToolLog, { changes }: Pick<StackPlan, 'changes'>): void {
  live.show('Applying.');
  live.resources.expect(changes);
}

/** Without an approved plan file, a fresh plan may contain only approved changes and, if `only` is set, may delete only those resources. */
function rejectUnapprovedChanges({ approved, only }: ToolWork, plan: StackPlan, log: ToolLog): void {
  const unapproved = approved === undefined ? [] : unapprovedAddresses(approved.changes, plan.changes);
  const rejected = [...unapproved, ...(only === undefined ? [] : unownedAddresses(only, plan.changes, log.mask))];
  if (rejected.length === 0) return;
  const diagnostics = rejected.map((address) => ({ severity: 'error', kind: 'not-approved', address }) as const);
  throw new ToolFailed({
    cause: 'not-approved',
    message: 'The new plan contains unapproved changes. Nothing was applied.',
    diagnostics,
    planned: plan,
  });
}

function rejectRepair({ keepsDrift }: ToolWork, plan: StackPlan): void {
  const writes = plan.changes.filter(({ type, actions }) => type !== 'output' && actions.join() !== 'read');
  if (keepsDrift && writes.length > 0 && writes.every(({ putsBack }) => putsBack))
    throw new ToolFailed({
      cause: 'drift-kept',
      message: 'The plan only reverts drift. Nothing was applied.',
      planned: plan,
    });
}

/** Addresses are stored in plain text. When one job both plans and applies, no earlier step has checked them for secrets. */
function rejectSecretAddresses(work: ToolWork, { changes }: StackPlan): void {
  // Existing resources with such an address can still be destroyed.
  if (work.destroys) return;
  const { mask, addNames } = createToolLog(work);
  // Only an instance's key can come from a value.
  addNames(changes.map(({ address }) => address.replace(/\[.*/s, '')));
  const leaking = changes.map(({ address }) => address).filter((address) => mask(address) !== address);
  if (leaking.length === 0) return;
  const diagnostics = leaking.map(
    (address) => ({ severity: 'error', kind: 'secret-in-address', address: mask(address) }) as const,
  );
  throw new ToolFailed({
    cause: 'plan-failed',
    message: 'A resource address would contain a secret value. Nothing was applied.',
    diagnostics,
  });
}

/** Verifies the saved plan against its approved hash and writes those exact bytes to a file for the tool. */
async function loadApprovedPlan({ work, folder, load }: JobContext<ToolWork>): Promise<{
  readonly approved?: PlanToApply;
  readonly generated?: GeneratedFiles | undefined;
}> {
  const { approved, generatedBy } = work;
  const open = async (saved: EncryptedObjectRef) => splitSavedPlan(await load(saved, 'plan-altered', 'the saved plan'));
  // Without the earlier files `setup` runs again, and the comparison with the approved changes decides.
  if (work.do !== 'apply')
    return { generated: generatedBy && (await open(generatedBy).catch(() => undefined))?.generated };
  if (approved?.plan === undefined)
    throw new ToolFailed({ cause: 'plan-altered', message: 'There is no saved plan to apply.' });
  const { state, changes } = approved;
  const { plan, generated } = await open(approved.plan);
  const file = join(folder, 'approved.plan');
  writeFileSync(file, plan, { mode: 0o600 });
  return { approved: { file, changes, ...(state === undefined ? {} : { state }) }, generated };
}
