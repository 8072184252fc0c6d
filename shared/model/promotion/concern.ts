/** What happened to a commit on its way through a chain. It travels with the evidence, and approvers are told (P14). */
export type Concern =
  | { readonly is: 'failed-check'; readonly environment: string; readonly lines: readonly string[] }
  /** `skipped` is the upstream environment whose evidence the hotfix replaced. `by` and `reason` are masked. */
  | {
      readonly is: 'hotfix';
      readonly environment: string;
      readonly by: string;
      readonly reason: string;
      readonly skipped?: string;
    }
  | { readonly is: 'never-tip' };

/** Why only a person may release the commit, as a phrase. A hotfix that skipped no environment is only mentioned. */
export function objectionOf(concern: Concern): string | undefined {
  if (concern.is === 'failed-check') return `its commit failed a check in ${concern.environment}`;
  if (concern.is === 'never-tip') return 'its commit is not known to have been the tip';
  return concern.skipped && `its commit skipped ${concern.skipped}`;
}

/** Escape the result for display. */
export function concernText(concern: Concern, commit: string, branch: string): string {
  const subject = `Commit ${commit.slice(0, 7)}`;
  switch (concern.is) {
    case 'failed-check':
      return `${subject} failed ${concern.lines.join(', ')} in ${concern.environment}.`;
    case 'hotfix': {
      const skipped = concern.skipped === undefined ? '' : `, without passing ${concern.skipped}`;
      const reason = concern.reason.replace(/\.+$/, '');
      return `${subject} reached ${concern.environment} as a hotfix by ${concern.by}${skipped} (${reason}).`;
    }
    case 'never-tip':
      return `${subject} is not known to have been the tip of ${branch}, so its changes may not have been reviewed.`;
  }
}

/** Drops repeats, which a retry would add. */
export const distinctConcerns = (concerns: readonly Concern[]): Concern[] => [
  ...new Map(concerns.map((one) => [`${one.is} ${'environment' in one ? one.environment : ''}`, one])).values(),
];
