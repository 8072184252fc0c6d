import { reportedHotfixes } from '../../../model/run/reported-hotfixes.ts';
import type { Run } from '../../../model/run/run.ts';
import { linkedMessage } from '../../../render/slack/console-links.ts';
import { hotfixNotice } from '../../../render/slack/hotfix-notice.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { blockIdOf, postOnce } from '../../../store/runs/post-once.ts';
import { tryPublish, unlessSlackIsOff } from '../outbox/published.ts';
import { failureChannel } from './slack-channel.ts';

const purpose = 'hotfix';

/**
 * Posts the hotfixes that a run has used, once. It is a message of its own, because a run that needed no approval has
 * no card. Returns false if it must be repeated.
 */
export async function postHotfixNotice(ports: Ports, run: Run): Promise<boolean> {
  const { chat } = ports;
  const { hotfixes } = reportedHotfixes(run.approval, false);
  if (!chat || !hotfixes) return true;
  return tryPublish(ports, run, async () => {
    const channel = run.settings.slack?.channel ?? (await failureChannel(ports, run.repository, run.environment));
    if (channel === undefined) return;
    const page = consolePage(inConsole(ports, run.repository), run.id);
    const notice = linkedMessage(hotfixNotice(blockIdOf(run, purpose), run, hotfixes), page);
    await unlessSlackIsOff(ports, run, () => postOnce(ports, chat, run, purpose, channel, notice));
  });
}
