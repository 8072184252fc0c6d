import { existsSync, readFileSync } from 'node:fs';
import type { DriverContext } from '../driver.ts';
import { ToolFailed } from '../tool-failed.ts';
import type { StreamResult } from './call-result.ts';

/**
 * With remote execution, `backend "remote"` refuses to save a plan and `cloud` saves only the id of a run, so an approval would cover neither
 * the plan nor its files. A stack that was applied that way can still be destroyed.
 *
 * @throws ToolFailed `plan-failed`
 */
export function rejectRemoteExecution({ work }: DriverContext, { diagnostics, end }: StreamResult, planFile: string): void {
  const errors = [...diagnostics.map(({ summary }) => summary), end.end === 'exited' ? end.stderr : ''];
  const isRefused = errors.some((text) => text.includes('Saving a generated plan is currently not supported'));
  const isPointer = existsSync(planFile) && readFileSync(planFile).subarray(0, 64).includes('"remote_plan_format"');
  if (!isRefused && (!isPointer || work.destroys)) return;
  throw new ToolFailed({
    cause: 'plan-failed',
    message: `The HCP Terraform workspace of ${work.root.path} uses remote execution, which returns no plan file to approve. Set its execution mode to Local.`,
  });
}
