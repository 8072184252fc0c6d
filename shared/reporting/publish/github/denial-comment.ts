/** A merge preview reports on a check. Only a denial also gets a comment, which later previews keep up to date. */

import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Run, RunTarget } from '../../../model/run/run.ts';
import { deniedAfterMerge } from '../../../render/github/denial-comment.ts';
import { type PlanSection, renderPlanSection } from '../../../render/github/plans-comment.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { type Origin, originOfReport } from '../outbox/origin.ts';
import { tryPublish, withInstallationName } from '../outbox/published.ts';
import { readSection, showSection } from './plans-comment.ts';

/** Uses the `result` comment. No other run writes this section, because the pull request only previews the merge there. */
export async function showDenial(
  ports: Ports,
  { repository, environment, commit }: Pick<RunTarget, 'repository' | 'environment' | 'commit'>,
  section: PlanSection,
  origin: Origin,
  isDenied: boolean,
): Promise<void> {
  for (const { number, base = repository.defaultBranch } of await ports.codeHost.pullRequestsAt(repository, commit)) {
    const place = { repository, pullRequest: number, topic: 'result', environment } as const;
    if (base === repository.defaultBranch && (isDenied || (await readSection(ports, place, section.plan))))
      await showSection(ports, place, section, origin);
  }
}

/** Returns false if the comment could not be stored. */
export async function showPreviewDenial(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  if (!hasPurpose(run, 'merge-preview') || !report.ruling || !ports.codeHost.channels) return true;
  const isDenied = report.ruling.verdict === 'deny';
  const note = isDenied
    ? `This is a preview. ${deniedAfterMerge}`
    : 'This is a preview of the release after the merge. No rule denies it any more.';
  const section = renderPlanSection('result', withInstallationName(ports, run, report), note);
  return tryPublish(ports, run, () => showDenial(ports, run, section, originOfReport(run, report), isDenied));
}
