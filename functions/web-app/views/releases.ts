import type { Policy } from '../../../shared/model/config/policy.ts';
import { type StatusRow, statusRows, statusTitle } from '../../../shared/render/text/status-rows.ts';
import type { DescribeCommits } from '../../queries/commit-sources.ts';
import { withoutClone } from '../../queries/commit-sources.ts';
import { describeStatuses, selectEnvironments } from '../../queries/environments.ts';
import type { CurrentPlans } from '../../queries/former-plans.ts';
import type { View } from '../../queries/view.ts';
import type { ReleaseView, Tone } from '../model/views.ts';

const tones: Readonly<Record<StatusRow['kind'], Tone>> = {
  released: 'good',
  none: 'neutral',
  running: 'info',
  waiting: 'warn',
  stopped: 'bad',
};

export async function listReleases(
  view: View,
  policy: Policy,
  describe: DescribeCommits = withoutClone,
  plans?: CurrentPlans,
): Promise<ReleaseView[]> {
  const { env: _env, ...flags } = view.flags;
  const { all } = await selectEnvironments({ ...view, flags }, policy, undefined, plans);
  const commits = await describeStatuses(all, describe);
  return all.map((status) => ({
    title: statusTitle(status, all),
    rows: statusRows(status).map(({ label, kind, commit, run, digest, text }) => ({
      badge: { text: label, tone: tones[kind] },
      commit,
      subject: commits.get(commit ?? '')?.subject,
      run,
      digest,
      text,
    })),
  }));
}
