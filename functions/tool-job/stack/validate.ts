import { stackTool } from '../../../shared/iac/stack-tools.ts';
import { findOutputError, type OutputNames } from '../../../shared/iac/values/output-check.ts';
import { findTargetError } from '../../../shared/iac/values/targeting.ts';
import { versionFault } from '../../../shared/iac/values/version.ts';
import type { StackChange } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackContext } from './driver.ts';

/** @param names undefined if the plan does not list them. @throws ToolFailed `output-missing` */
export function rejectMissingOutputs({ work, log }: StackContext, names: OutputNames | undefined): void {
  const message = names && findOutputError(work, names);
  if (message !== undefined) throw new ToolFailed({ cause: 'output-missing', message: log.mask(message) });
}

/** @param known lists the addresses of the plan and the state. @throws ToolFailed `target-missing` */
export function rejectMissingTargets(
  { work: { targeting }, log }: StackContext,
  changes: readonly StackChange[],
  known: () => readonly string[],
): void {
  const message = targeting && findTargetError(targeting, changes, known().map(log.mask));
  if (message !== undefined) throw new ToolFailed({ cause: 'target-missing', message: log.mask(message) });
}

/** @throws ToolFailed `tool-too-old`, `wrong-version` */
export function validateVersion({ work: { tool, version: pinned } }: StackContext, found: string | undefined): string {
  const fault = versionFault(stackTool(tool), found, pinned);
  if (fault === 'wrong')
    throw new ToolFailed({
      cause: 'wrong-version',
      message: `The line requires ${tool} ${pinned}, but ${found} is installed.`,
    });
  if (fault === undefined) return found ?? '';
  const installed = fault === 'unknown' ? 'an unknown version' : found;
  throw new ToolFailed({
    cause: 'tool-too-old',
    message: `${tool} ${stackTool(tool).minimumVersion} or newer is required, but ${installed} is installed.`,
  });
}
