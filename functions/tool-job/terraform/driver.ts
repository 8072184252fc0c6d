import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isHcp } from '../../../shared/iac/terraform/configuration/backend.ts';
import { valuesAfterPartialApply, valuesOfState } from '../../../shared/iac/terraform/state/applied-values.ts';
import { stateFactsOf, stateLocation } from '../../../shared/iac/terraform/state/state-facts.ts';
import { unapprovedAddresses } from '../../../shared/iac/values/compare-changes.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { AppliedValues, StateFacts } from '../../../shared/model/iac/state-facts.ts';
import type { StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { holdsInputSecret } from '../diagnostics/tool-log.ts';
import type { ApplyResult, PlanToApply, StackContext, StackDriver } from '../stack/driver.ts';
import { type PlanBundle, unpackBundle } from '../stack/plan-bundle.ts';
import { restoreFiles } from '../stack/plan-files.ts';
import { applyPlan, readUnchanged } from './apply/apply.ts';
import { type Calls, terraformCalls } from './calls/calls.ts';
import { lockFileOf } from './calls/locked-providers.ts';
import type { StreamResult } from './output/call-result.ts';
import { contentOf, plannedState } from './output/planned-state.ts';
import { createPlan, planAhead, showPlan } from './plan/plan.ts';
import { rejectChangedInputs, rejectPlanOfSpareFolder, type SavePlan, watchPlan } from './plan/saved-plan.ts';
import { detectVersion, type PreparedRoot, prepareRoot, rejectIgnoredFiles } from './prepare/prepare.ts';
import { withCachedProviders } from './prepare/provider-cache.ts';
import { deleteWorkspace, isSimulated, workspaceOf } from './prepare/workspace.ts';
import { nextState } from './upstream/next-state.ts';
import { planAssuming } from './upstream/plan-assuming.ts';

/** Terraform and OpenTofu, which take the same arguments and write the same documents. */
export function terraformDriver(job: StackContext): StackDriver {
  const { work } = job;
  const planFile = join(job.folder, 'saved.tfplan');
  let version = '';
  let calls: Calls;
  let prepared: PreparedRoot;
  let bundle: PlanBundle | undefined;
  let approvedFile: string | undefined;
  let ahead: StreamResult | undefined;
  let watched: SavePlan | undefined;
  /** The state as first read. */
  let found: string | undefined;
  /** Set once an apply has begun. */
  let valuesAfter: ((state: string | undefined) => AppliedValues | undefined) | undefined;
  const watch = (): SavePlan | undefined =>
    (watched ??= work.do === 'plan' && !work.discardsPlan ? watchPlan(job, calls) : undefined);

  async function prepare(approved?: PlanToApply): Promise<void> {
    const file = approved?.file;
    approvedFile = file;
    bundle = file === undefined ? undefined : unpackBundle(readFileSync(file));
    // Bare plan files were made with the data folder outside the checkout, and name their modules by that path.
    calls = terraformCalls(
      job,
      version,
      file !== undefined && bundle === undefined ? join(job.folder, 'data') : '.terraform',
    );
    if (file !== undefined && bundle) writeFileSync(file, bundle.plan);
    if (bundle?.lockFile) writeFileSync(lockFileOf(job), bundle.lockFile);
    // The backend may be in such a file, so the root is checked before `init`, too.
    rejectIgnoredFiles(job, version, calls.data);
    prepared = await withCachedProviders(job, calls, () => prepareRoot(job, calls));
    rejectIgnoredFiles(job, version, calls.data);
    if (bundle) rejectChangedInputs(job, calls, bundle);
  }

  async function plan(reported: string): Promise<StackPlan> {
    const save = watch();
    const create = (): Promise<StackPlan> =>
      createPlan(
        job,
        calls,
        planFile,
        reported,
        save && ((bytes, json) => save(isSimulated(prepared.workspace) ? Buffer.of() : bytes, json)),
        ahead,
      );
    try {
      const created = await (work.assumes ? planAssuming(job, calls, work.assumes, planFile, create) : create());
      if (created.changes.length > 0) rejectPlanOfSpareFolder(job, calls);
      if (created.changes.length > 0 && work.describesState && !work.targeting) {
        const { json } = await showPlan(job, calls, planFile, 'plan-failed');
        return { ...created, next: nextState(job, prepared.backend, created, json) };
      }
      const isSettled = work.do === 'plan' && created.changes.length === 0 && !work.targeting && !work.destroys;
      const values = isSettled && !work.drift ? valuesOfState(work, await calls.pulledText()) : undefined;
      return values && values !== work.lastApply?.values ? { ...created, values } : created;
    } catch (error) {
      await discard();
      throw error;
    }
  }

  /** The ledger keeps no entry after a failed first plan, so no destroy would remove the workspace. */
  async function discard(): Promise<void> {
    if (prepared.workspace === 'created') await removeWorkspace();
  }

  async function readState(): Promise<StateFacts | undefined> {
    const text = await calls.pulledText();
    found ??= text;
    const location = stateLocation(prepared.backend, workspaceOf(job), work.environment);
    const facts = text === undefined ? undefined : stateFactsOf(text, location, holdsInputSecret(work));
    // An encrypted plan file would make every later job plan twice.
    const isOpaque = [planFile, approvedFile].some(
      (file) => file && existsSync(file) && plannedState(file) === undefined,
    );
    const content = isOpaque ? undefined : contentOf(job, text);
    const values = work.destroys ? undefined : valuesAfter?.(text);
    return (
      facts && {
        ...facts,
        ...definedFields({ content, values }),
        ...(prepared.workspace === 'deleted' && { deleted: true }),
      }
    );
  }

  /** A plan file is tied to its backend, so the preview of a new workspace is planned again there and must show the approved changes. */
  async function replan({ changes }: PlanToApply): Promise<PlanToApply> {
    const isEmpty = prepared.workspace !== 'existing' || (await calls.showState())?.resources.length === 0;
    const fresh = await plan(version);
    if (isEmpty && unapprovedAddresses(changes, fresh.changes).length === 0)
      return { changes: fresh.changes, ...(fresh.state ? { state: fresh.state } : {}) };
    throw new ToolFailed({
      cause: 'state-moved',
      message: 'The plan in the new workspace differs from the approved one. Nothing was applied.',
    });
  }

  async function apply(approved: PlanToApply): Promise<ApplyResult> {
    const wanted = bundle?.plan.length === 0 ? await replan(approved) : approved;
    restoreFiles(job, bundle?.files ?? []);
    const isFresh = wanted.file === undefined;
    const planned = wanted.changes.map(({ address }) => address);
    valuesAfter = (state) => valuesAfterPartialApply(work, found, state, planned);
    const applied = await applyPlan(job, calls, { file: planFile, isFresh, ...wanted }).catch(
      async (error: unknown) => {
        if (error instanceof ToolFailed && error.failure.unwritten) await discard();
        throw error;
      },
    );
    if (!work.targeting?.target) valuesAfter = (state) => valuesOfState(work, state);
    if (work.destroys) await removeWorkspace();
    return applied;
  }

  /** A root without any state gets an empty one, because `terraform_remote_state` fails without it. */
  async function leaveAsIs({ changes, state }: StackPlan): Promise<ApplyResult> {
    if (state === undefined) return apply({ changes });
    if (!work.targeting?.target) valuesAfter = (text) => valuesOfState(work, text);
    return { ...(await readUnchanged(job, calls)), state };
  }

  /** An HCP workspace also holds variables, permissions and history, so it stays. */
  async function removeWorkspace(): Promise<void> {
    if (!isSimulated(prepared.workspace) && !isHcp(prepared.backend)) await deleteWorkspace(job, calls);
  }

  return {
    async version() {
      version = await detectVersion(job);
      return version;
    },
    prepare,
    async planAhead() {
      if (work.lastSeen === undefined || work.assumes || prepared.workspace !== 'existing') return;
      watch();
      ahead = await planAhead(job, calls, planFile);
    },
    readState,
    discard,
    plan,
    apply,
    leaveAsIs,
  };
}
