import { findHotfix } from '../../approvals/decisions/find-hotfix.ts';
import { removesPreview } from '../../approvals/window-gate.ts';
import type { Policy } from '../../model/config/policy.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { windowsOf } from '../../policy/windows.ts';
import type { Ports } from '../../runtime/ports.ts';
import { hasWritten } from '../finish/close-early.ts';

/**
 * The windows that bind a run under this policy, as a change to its settings. None binds a hotfix, or a run that has
 * started writing and would leave half a release. Makes no request where the policy has no windows.
 */
export async function currentWindows(
  ports: Pick<Ports, 'codeHost' | 'mode' | 'table'>,
  run: Run,
  policy: Policy,
  protects: readonly string[],
): Promise<Pick<RunSettings, 'windows'>> {
  const windows = windowsOf(policy, [run.environment, ...protects]);
  const isFree = protects.length === 0 && isRemoval(run.kind) && removesPreview(run);
  if (!windows || isFree) return run.settings.windows ? { windows: {} } : {};
  const hotfix = await findHotfix(ports, changedRun(run, { settings: { protects } }), policy, 'window');
  // mutation-point: window.binds
  return { windows: hotfix || (await hasStartedWriting(ports, run)) ? {} : windows };
}

/** Also requires that the run passed the gate. Ledger writes prove nothing, because a run takes over the lines of another plan before it asks for approval. */
async function hasStartedWriting(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  const wasLetThrough = run.approval.consumed !== undefined || run.progress.appliedUnder !== undefined;
  return run.round > 1 && wasLetThrough && hasWritten(ports, run);
}
