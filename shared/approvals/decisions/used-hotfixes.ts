import type { Hotfix, HotfixGate } from '../../model/approval/hotfix.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunApproval } from '../../model/run/run-approval.ts';
import { windowsOf } from '../../policy/windows.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closedWindow } from '../../store/freezes/active-freeze.ts';
import type { ApproverPorts } from './eligible-approvers.ts';
import { findHotfix } from './find-hotfix.ts';

/** Marks what each hotfix skips as the run starts writing. A window that has opened meanwhile is not skipped. */
export async function markUsedHotfixes(
  ports: ApproverPorts & Pick<Ports, 'clock'>,
  run: Run,
  policy: Policy,
): Promise<Pick<RunApproval, 'hotfixes'>> {
  const { hotfixes } = run.approval;
  if (!hotfixes) return {};
  const windows = windowsOf(policy, [run.environment, ...(run.settings.protects ?? [])]);
  const used: Record<HotfixGate, Hotfix | undefined> = {
    order: await findHotfix(ports, run, policy, 'order'),
    window: closedWindow(windows, ports.clock.now()) && (await findHotfix(ports, run, policy, 'window')),
  };
  return {
    hotfixes: hotfixes.map((hotfix) => ({
      ...hotfix,
      skipped: hotfix.skips.filter((gate) => used[gate] === hotfix || hotfix.skipped?.includes(gate)),
    })),
  };
}
