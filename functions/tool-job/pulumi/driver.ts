import { type DriftRecord, hasDrifted } from '../../../shared/drift/format/record.ts';
import { managedUrns } from '../../../shared/iac/pulumi/commands/exported-state.ts';
import type { ComparedRefresh } from '../../../shared/iac/pulumi/commands/known-edits.ts';
import { knownOutputs, outputNamesOfPreview } from '../../../shared/iac/pulumi/commands/outputs.ts';
import { compareChanges } from '../../../shared/iac/values/compare-changes.ts';
import { namedAddresses } from '../../../shared/iac/values/targeting.ts';
import type { StackChange, StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { rethrowWith, ToolFailed } from '../diagnostics/tool-failed.ts';
import type { ApplyResult, PlanToApply, StackContext, StackDriver } from '../stack/driver.ts';
import { rejectMissingOutputs, rejectMissingTargets } from '../stack/validate.ts';
import { readOutputs, update } from './apply.ts';
import { driftBeforeWrite, liveDrift, recordedDrift } from './drift.ts';
import { type PreviewOptions, preview, type SavedPreview, savedPlan, unpackSavedPlan } from './plan.ts';
import { install, versionOf } from './prepare.ts';
import { prepareSettings, setConfig } from './settings.ts';
import { exportState, readStateFacts, withSecretsHidden } from './state.ts';

interface PreviewWithDrift {
  readonly planned: SavedPreview;
  readonly drift: readonly DriftRecord[];
  readonly edits?: StackPlan['edits'];
  readonly refresh: boolean;
}

/**
 * Marks changes that only revert drift: creates and updates of drifted or missing resources that appear only in a refreshing preview. Deletes
 * and replacements never qualify.
 */
function markDriftRepairs(
  requested: readonly StackChange[],
  drift: readonly DriftRecord[],
): (change: StackChange) => StackChange {
  const pending = new Set(requested.map(({ address }) => address));
  const drifted = new Set(drift.filter(hasDrifted).map(({ address }) => address));
  return (change) => {
    const only = change.actions.join() === 'create' || change.actions.join() === 'update';
    return only && !pending.has(change.address) && drifted.has(change.address) ? { ...change, putsBack: true } : change;
  };
}

const withoutReads = (changes: readonly StackChange[]): StackChange[] =>
  changes.filter(({ actions }) => actions.join() !== 'read');

/** The driver of a stack that exists. Backend credentials come from the environment that the policy defines. */
export function pulumiDriver(job: StackContext, supply?: PreviewOptions['supply']): StackDriver {
  const { work } = job;
  /** The plan that this job created, if any. */
  let ownPlan: { readonly planned: SavedPreview; readonly refresh: boolean } | undefined;

  async function plan(version: string): Promise<StackPlan> {
    const { planned, drift, edits = [], refresh } = await previewWithDrift(work.drift);
    ownPlan = { planned, refresh };
    // Pulumi has refused any URN that it does not know.
    rejectMissingTargets(job, planned.changes, () => namedAddresses(work.targeting));
    const unchanged = withoutReads(planned.changes).length === 0;
    const outputs = planned.rootEnd?.now?.outputs;
    const known = unchanged && work.destroys !== true ? await readOutputs(job) : knownOutputs(outputs ?? {});
    rejectMissingOutputs(job, unchanged ? { declared: Object.keys(known), nulls: [] } : outputNamesOfPreview(outputs));
    return {
      changes: planned.changes,
      ...(planned.diff ? { diff: planned.diff } : {}),
      ...(planned.attributes && { attributes: planned.attributes }),
      drift,
      ...(edits.length > 0 && { edits }),
      ...savedPlan(planned),
      outputs: known,
      version,
    };
  }

  /** Runs the preview, then the drift check. Plans a repair only if this check finds drift. */
  async function previewWithDrift(checksDrift: boolean): Promise<PreviewWithDrift> {
    const planned = await preview(job, { refresh: false, supply }).catch(rethrowWithRecordedState);
    if (work.destroys === true || (!checksDrift && work.refresh !== true))
      return { planned, drift: [], refresh: false };
    if (work.refresh !== true) return { planned, drift: await driftBeforeWrite(job, planned.changes), refresh: false };
    const { records: drift, edits } = await requireLiveDrift(planned);
    const refresh = drift.some(hasDrifted);
    if (!refresh) return { planned, drift, edits, refresh };
    const repairing = await preview(job, { refresh }).catch(rethrowWith({ drift }));
    return {
      planned: { ...repairing, changes: repairing.changes.map(markDriftRepairs(planned.changes, drift)) },
      drift,
      edits,
      refresh,
    };
  }

  /**
   * Fails the job if live resources cannot be read, even though the preview succeeded, so that the stack is not taken to be in sync. The
   * failure lists the resources in the state.
   */
  async function requireLiveDrift(planned: SavedPreview): Promise<ComparedRefresh> {
    const live = await liveDrift(job);
    if (live !== undefined) return live;
    const state = await exportState(job);
    throw new ToolFailed({
      cause: 'plan-failed',
      message: 'Cannot check for drift: Pulumi could not read the live resources.',
      planned: { changes: planned.changes, drift: [], outputs: {}, version: '' },
      ...(state === undefined ? {} : { drift: recordedDrift(job, state) }),
    });
  }

  /** After a failed preview, skips the drift check and attaches the state's resources to the error. */
  async function rethrowWithRecordedState(thrown: unknown): Promise<never> {
    if (!(thrown instanceof ToolFailed) || thrown.failure.cause !== 'plan-failed' || !work.drift) throw thrown;
    const state = await exportState(job);
    if (state === undefined) throw thrown;
    throw new ToolFailed({ ...thrown.failure, drift: recordedDrift(job, state) });
  }

  async function apply({ file, changes }: PlanToApply): Promise<ApplyResult> {
    if (ownPlan !== undefined && ownPlan.planned.changes === changes)
      return update(job, { ...ownPlan, file: ownPlan.planned.file, skipPreview: true });
    const { planned, drift, refresh } = await previewWithDrift(false);
    // A read needs no approval. If it returns another value now, the resources that use it differ.
    const { actions, values } = compareChanges(withoutReads(changes), withoutReads(planned.changes));
    if (actions.length > 0 || values.length > 0) {
      const fresh = { changes: planned.changes, drift, outputs: {}, version: '' };
      throw new ToolFailed({
        cause: 'state-moved',
        message: 'The planned changes no longer match what was approved. Nothing was applied.',
        planned: fresh,
      });
    }
    if (file !== undefined) unpackSavedPlan(file);
    return update(job, { planned, refresh, skipPreview: false, file: file ?? planned.file });
  }

  const maskAndRethrow = (thrown: unknown): Promise<never> => withSecretsHidden(job, thrown);
  return {
    version: () => versionOf(job),
    async prepare() {
      await install(job);
      await setConfig(job, (await prepareSettings(job)).config);
    },
    readState: () => readStateFacts(job),
    plan: (version) => plan(version).catch(maskAndRethrow),
    apply: (approved) => apply(approved).catch(maskAndRethrow),
    async leaveAsIs({ outputs }) {
      const state = await exportState(job);
      return { changes: [], differs: [], outputs, resources: state ? managedUrns(state) : [] };
    },
  };
}
