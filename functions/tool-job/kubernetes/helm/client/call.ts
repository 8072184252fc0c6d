import type { ToolFailure, ToolFailureCause } from '../../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../../diagnostics/tool-log.ts';
import { isSuccess, type RunTool, type ToolExit } from '../../../process/run-tool.ts';
import { endedEarly } from '../../../stack/ended-early.ts';

export interface Helm {
  readonly run: RunTool;
  readonly log: ToolLog;
}

/** Helm's errors can quote values, so a message says only what one of these patterns recognizes. */
const explanations: readonly (readonly [RegExp, string])[] = [
  [/(?:failed ((?:pre|post)-\w+)|((?:pre|post)-\w+) hooks failed)/, 'A $1$2 hook failed.'],
  [/failed to parse .*values-(\d+)\.yaml:.*? (line \d+)/, 'File $1 of `values_files` is not valid YAML near $2.'],
  [/failed to parse .*values-(\d+)\.yaml:/, 'Helm cannot read file $1 of `values_files` as a YAML map.'],
  [/values don't meet the specifications/, "The values do not match the chart's schema."],
  [/(?:error at \(|template: |error on |Error: |FAILED: )([\w./-]+\/templates\/[\w./-]+(?::\d+)?)/, 'Check $1.'],
  [/chart requires kubeVersion/, "The chart does not support the cluster's Kubernetes version."],
  [/lock file \(\w+\.lock\) is out of sync/, 'Run `helm dependency update` and commit the lock file.'],
  [/no repository definition for/, "Give each dependency's `repository` as a URL."],
  [/\b40[13]\b.*(?:Unauthorized|Forbidden|denied)|credential not found/i, 'Add the host to `CHART_CREDENTIALS`.'],
  [/not found in .* (?:index|repository)|no chart version found|: not found\s*$/m, 'That version was not found.'],
  [/current release manifest/, 'The installed revision uses an API that the cluster no longer serves.'],
  [/no matches for kind "(\w+)"/, 'The cluster does not know the kind $1. Install its CRD first.'],
  [
    /sh\.helm\.release\S+ is invalid.*Too long/,
    'The release is larger than the 1 MiB that Helm can store. Split the chart.',
  ],
  [/is forbidden: User/, 'The credential lacks a permission.'],
  [/field is immutable|updates to statefulset spec/, 'It changes a field that Kubernetes does not let change.'],
];

export function explain(stderr: string): string | undefined {
  for (const [pattern, sentence] of explanations) {
    const found = pattern.exec(stderr)?.[0];
    if (found !== undefined) return found.replace(pattern, sentence);
  }
  return undefined;
}

/** The event, such as `pre-upgrade`, if Helm failed in a hook. */
export const failedHookEvent = (stderr: string): string | undefined =>
  /\b(?:pre|post)-(?:install|upgrade|rollback|delete)\b/.exec(stderr)?.[0];

export const errorsOf = (end: ToolExit): string => (end.end === 'exited' ? end.stderr : '');

/** @param what the command, such as `helm upgrade`. */
export function helmFailed(
  log: ToolLog,
  end: ToolExit,
  what: string,
  more: Pick<ToolFailure, 'cause'> & Partial<ToolFailure>,
): ToolFailed {
  const { cause, ...rest } = more;
  if (end.end !== 'exited') return endedEarly(end.end, what, rest);
  log.append(end.stderr);
  if (/another operation \(.*\) is in progress|release: already exists/.test(end.stderr))
    return new ToolFailed({ cause: 'busy', message: 'Another Helm operation on the release has just started.' });
  return new ToolFailed({ cause, message: log.mask(`${what} failed. ${explain(end.stderr) ?? ''}`.trim()), ...rest });
}

/** Returns the output, which is not logged because it can hold Secrets. @throws ToolFailed with `cause` */
export async function helmOutput(
  { run, log }: Helm,
  args: readonly string[],
  cause: ToolFailureCause,
): Promise<string> {
  const end = await run({ program: 'helm', args });
  if (isSuccess(end)) return end.stdout.toString('utf8');
  throw helmFailed(log, end, `helm ${args[0]}`, { cause });
}
