import { findOutputError, type OutputNames } from '../../shared/iac/values/output-check.ts';
import type { DriverContext } from './driver.ts';
import { ToolFailed } from './tool-failed.ts';

/** @param names undefined if the plan does not list them. @throws ToolFailed `output-missing` */
export function rejectMissingOutputs({ work, words }: DriverContext, names: OutputNames | undefined): void {
  const message = names && findOutputError(work, names);
  if (message !== undefined) throw new ToolFailed({ cause: 'output-missing', message: words.mask(message) });
}
