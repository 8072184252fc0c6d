import type { DriftRecord } from '../../../shared/drift/record.ts';
import { compareChanges } from '../../../shared/stacks/compare-changes.ts';
import { knownOutputs, outputNamesOfPreview } from '../../../shared/stacks/pulumi/outputs.ts';
import type { StackChange, StackPlan } from '../../../shared/stacks/tool-work.ts';
import type { Applied, PlanToApply, ToolDriver, Workplace } from '../driver.ts';
import { refuseMissingOutputs } from '../missing-outputs.ts';
import { ToolFailed } from '../tool-failed.ts';
import { outputs, update } from './apply.ts';
import { liveDrift, recordedDrift } from './drift.ts';
import { type Planned, preview, savedPlan } from './plan.ts';
import { prepare, versionOf } from './prepare.ts';
import { exported, withSecretsHidden } from './state.ts';

interface Looked {
  readonly planned: Planned;
  readonly drift: readonly DriftRecord[];
  readonly refresh: boolean;
}

/**
 * Marks changes that only revert drift: creates and updates of drifted or missing resources that appear only in a refreshing preview. Deletes
 * and replacements never qualify.
 */
function puttingBack(asked: readonly StackChange[], drift: readonly DriftRecord[]): (change: StackChange) => StackChange {
  const pending = new Set(asked.map(({ address }) => address));
  const strayed = new Set(drift.filter(hasStrayed).map(({ address }) => address));
  return (change) => {
    const only = change.actions.join() === 'create' || change.actions.join() === 'update';
    return only && !pending.has(change.address) && strayed.has(change.address) ? { ...change, putsBack: true } : change;
  };
}

const hasStrayed = ({ status }: DriftRecord): boolean => status === 'drifted' || status === 'missing';

export function pulumiDriver(place: Workplace): ToolDriver {
  const { work } = place;
  /** The plan that this job created, if any. */
  let own: { readonly planned: Planned; readonly refresh: boolean } | undefined;

  async function plan(version: string): Promise<StackPlan> {
    const { planned, drift, refresh } = await looked({ drift: work.drift, save: 'plan.json' });
    own = { planned, refresh };
    const unchanged = planned.changes.every(({ actions }) => actions.every((action) => action === 'read'));
    const known = unchanged && work.destroys !== true ? await outputs(place) : knownOutputs(planned.outputs ?? {});
    refuseMissingOutputs(place, unchanged ? { declared: Object.keys(known), nulls: [] } : outputNamesOfPreview(planned.outputs));
    return { changes: planned.changes, ...(planned.diff ? { diff: planned.diff } : {}), drift, ...savedPlan(planned), outputs: known, version };
  }

  /** Runs the preview, then the drift check. Plans a repair only if this check finds drift. */
  async function looked({ drift: looks, ...name }: { readonly drift: boolean; readonly save?: string }): Promise<Looked> {
    const planned = await preview(place, { refresh: false, ...name }).catch(fallenBack);
    if (work.destroys === true || (!looks && work.refresh !== true)) return { planned, drift: [], refresh: false };
    const drift = await driftBeside(planned);
    const refresh = work.refresh === true && drift.some(hasStrayed);
    if (!refresh) return { planned, drift, refresh };
    const repairing = await preview(place, { refresh, ...name }).catch(beside(drift));
    return { planned: { ...repairing, changes: repairing.changes.map(puttingBack(planned.changes, drift)) }, drift, refresh };
  }

  /**
   * Fails the job if live resources cannot be read, even though the preview succeeded, so that the stack is not taken to be in sync. The
   * failure lists the resources in the state.
   */
  async function driftBeside(planned: Planned): Promise<readonly DriftRecord[]> {
    const live = await liveDrift(place);
    if (live !== undefined) return live;
    const state = await exported(place);
    throw new ToolFailed({
      cause: 'plan-failed',
      message: 'Cannot check for drift: Pulumi could not read the live resources.',
      planned: { changes: planned.changes, drift: [], outputs: {}, version: '' },
      ...(state === undefined ? {} : { drift: recordedDrift(place, state) }),
    });
  }

  const beside =
    (drift: readonly DriftRecord[]) =>
    (thrown: unknown): never => {
      throw thrown instanceof ToolFailed ? new ToolFailed({ ...thrown.failure, drift }) : thrown;
    };

  /** After a failed preview, skips the drift check and attaches the state's resources to the error. */
  async function fallenBack(thrown: unknown): Promise<never> {
    if (!(thrown instanceof ToolFailed) || thrown.failure.cause !== 'plan-failed' || !work.drift) throw thrown;
    const state = await exported(place);
    if (state === undefined) throw thrown;
    throw new ToolFailed({ ...thrown.failure, drift: recordedDrift(place, state) });
  }

  async function apply({ file, changes }: PlanToApply): Promise<Applied> {
    if (own !== undefined && own.planned.changes === changes) {
      const { planned, refresh } = own;
      return update(place, { planned, refresh, skipPreview: true, ...(planned.file === undefined ? {} : { file: planned.file }) });
    }
    const { planned, drift, refresh } = await looked({ drift: false });
    const { actions, values } = compareChanges(changes, planned.changes);
    if (actions.length > 0 || values.length > 0) {
      const fresh = { changes: planned.changes, drift, outputs: {}, version: '' };
      throw new ToolFailed({ cause: 'state-moved', message: 'The planned changes no longer match what was approved. Nothing was applied.', planned: fresh });
    }
    return update(place, { planned, refresh, skipPreview: false, ...(file === undefined ? {} : { file }) });
  }

  const hiding = (thrown: unknown): Promise<never> => withSecretsHidden(place, thrown);
  return {
    version: () => versionOf(place),
    prepare: () => prepare(place),
    plan: (version) => plan(version).catch(hiding),
    apply: (approved) => apply(approved).catch(hiding),
  };
}
