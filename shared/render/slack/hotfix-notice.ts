import type { ReportedHotfix } from '../../model/run/reported-hotfixes.ts';
import type { Run, RunTarget } from '../../model/run/run.ts';
import type { ChatMessage } from '../../ports/chat.ts';
import { hotfixTexts } from '../text/approval/hotfix-text.ts';
import { releaseName } from '../text/commit-text.ts';
import { section } from './block-kit.ts';
import { code, mrkdwn } from './mrkdwn.ts';

/** Tells a channel who skipped what, and why. `id` is used to find the message again. */
export function hotfixNotice(
  id: string,
  run: RunTarget & Pick<Run, 'id' | 'settings'>,
  hotfixes: readonly ReportedHotfix[],
): ChatMessage {
  const where = `${mrkdwn(run.environment, 60)} (${mrkdwn(`${run.repository.owner}/${run.repository.name}`, 200)})`;
  const [commit, runId] = [mrkdwn(releaseName(run), 200), code(run.id.slice(0, 12))];
  const source = `Plan ${code(run.plan.name)}, commit ${commit}, run ${runId}`;
  return {
    text: `Hotfix in ${where}`,
    blocks: [
      section(`🚑 *Hotfix in ${where}*\n${source}`, id),
      ...hotfixTexts({ hotfixes }).map((text) => section(mrkdwn(text, 700))),
    ],
  };
}
