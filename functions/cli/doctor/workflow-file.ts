/** What `doctor` says of a generated workflow file, on either host. Only the file that `init` would write today is known to work. */

import { placeholderIn } from '../init/ci/source.ts';
import { type Finding, failure, passed, warning } from './report.ts';

export interface WorkflowFile {
  readonly host: 'github' | 'gitlab';
  readonly text: string;
  /** The file was edited by hand or has no checksum, so `init` does not overwrite it. */
  readonly isEdited: boolean;
  readonly isCurrent: boolean;
}

const hosts = {
  github: { reportPlaceholder: failure, unchecked: 'filters, conditions, permissions and steps' },
  // Only a warning, so that scripts in which `doctor` passes with this file keep working.
  gitlab: { reportPlaceholder: warning, unchecked: 'jobs' },
} as const;

export function checkWorkflowFile({ host, text, isEdited, isCurrent }: WorkflowFile): Finding {
  const check = 'workflow file';
  const { reportPlaceholder, unchecked } = hosts[host];
  const placeholder = placeholderIn(text);
  if (placeholder)
    return reportPlaceholder(check, `still uses ${placeholder}`, 'Replace that with your hosted copy of Lockkeeper.');
  if (isEdited)
    return warning(check, `edited or written by an older version, so its ${unchecked} were not checked`, {
      verb: 'init',
      flags: { ci: host, 'dry-run': true },
      to: 'compare it with a new one',
    });
  if (isCurrent) return passed(check, 'up to date');
  const update = { verb: 'init', flags: { ci: host }, how: 'and merge the result' } as const;
  return warning(check, 'out of date, so a job or step may be missing', update);
}
