import type { ToolFailure } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { ToolExit } from '../process/run-tool.ts';

/** The error for a command that did not run to its end. @param what the command, such as `terraform plan`. */
export function endedEarly(
  end: Exclude<ToolExit['end'], 'exited'>,
  what: string,
  more: Partial<ToolFailure>,
): ToolFailed {
  const failures = {
    missing: { cause: 'tool-missing', message: `Cannot run ${what}: the program was not found on the PATH.` },
    'too-large': { cause: 'output-too-large', message: `The output of ${what} is too large. Split the stack.` },
    'timed-out': { cause: 'timed-out', message: `${what} reached its time limit and was interrupted.` },
    stopped: { cause: 'stopped', message: `${what} was cancelled.` },
  } as const;
  return new ToolFailed({ ...failures[end], ...more });
}
