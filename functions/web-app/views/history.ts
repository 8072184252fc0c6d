import { policyOf } from '../../../shared/policy/policy.ts';
import { selectEnvironments } from '../../queries/environments.ts';
import { detailsOf, historyTitle, marksOf, missingCommitNotes, subjectOf } from '../../queries/history-text.ts';
import type { ListedRelease } from '../../queries/listed-release.ts';
import { readHistories } from '../../queries/release-history.ts';
import type { View } from '../../queries/view.ts';
import type { HistoryView, PastReleaseView } from '../model/views.ts';
import { type Project, pullRequestUrl } from './overview.ts';
import { tones } from './run.ts';

export async function historyView(view: View, project: Project, limit?: number): Promise<HistoryView> {
  const { env: _env, ...flags } = view.flags;
  const { all } = await selectEnvironments({ ...view, flags }, (await project.policy?.(view.repository)) ?? policyOf());
  const histories = await readHistories(view, all, project, limit);
  const warnings = histories.flatMap((history) =>
    history.warning ? `${historyTitle(history, all)}: ${history.warning}` : [],
  );
  return {
    environments: histories.map((history) => ({
      title: historyTitle(history, all),
      releases: history.releases.map((release) => releaseView(release, project.remote ?? '')),
      more: history.more,
    })),
    notes: [...warnings, ...(project.describe ? missingCommitNotes(histories) : [])],
  };
}

function releaseView(release: ListedRelease, remote: string): PastReleaseView {
  const { run, commit, at, author, pullRequest: number } = release;
  return {
    ...{ run, commit, at, author },
    subject: subjectOf(release),
    pullRequest: number === undefined ? undefined : { number, url: pullRequestUrl(remote, `pr-${number}`) },
    badges: marksOf(release).map(({ text, tone }) => ({ text, tone: tones[tone] })),
    details: detailsOf(release),
  };
}
