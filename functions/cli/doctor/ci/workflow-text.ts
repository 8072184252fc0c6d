/** Compares the workflow with the one that `init` would write today. Only that one is known to work. */
import { sourceIfUnedited, withChecksum } from '../../init/ci/checksum.ts';
import { github } from '../../init/ci/github.ts';
import type { Pipeline } from '../../init/ci/pipeline.ts';
import { placeholderSource } from '../../init/ci/source.ts';
import { type Finding, failure, passed, warning } from '../finding.ts';

const check = 'workflow file';

/** Git may have converted the line endings. */
export const isSameText = (one: string, other: string): boolean =>
  one.replaceAll('\r\n', '\n') === other.replaceAll('\r\n', '\n');

export function checkWorkflowText(text: string, pipeline: Pipeline): Finding {
  const placeholder = placeholderSource[github.sourceKey];
  if (text.split('\n').some((row) => row.includes('uses:') && row.includes(placeholder)))
    return failure(check, `still uses ${placeholder}`, 'Replace that with your hosted copy of Lockkeeper.');
  const source = sourceIfUnedited(text);
  if (source === undefined)
    return warning(
      check,
      'edited or written by an older version, so its filters, conditions, permissions and steps were not checked',
      { verb: 'init', flags: { ci: 'github', 'dry-run': true }, to: 'compare it with a new one' },
    );
  return isSameText(text, withChecksum(github.text(pipeline, source)))
    ? passed(check, 'up to date')
    : warning(check, 'out of date, so a job or step may be missing', {
        verb: 'init',
        flags: { ci: 'github' },
        how: 'and merge the result',
      });
}
