import { runLink } from '../../../shared/render/text/console-link.ts';
import type { Harness } from '../harness/harness.ts';
import type { FakeCodeHost } from '../ports/fake-code-host.ts';

export const consoleUrl = 'https://console.example/';

type Written = Pick<FakeCodeHost, 'checks' | 'comments'>;

/** The text of every comment, check and Slack message. */
export const messagesOf = ({ slack }: Harness, { comments, checks }: Written): string[] => [
  ...comments.values(),
  ...[...checks.values()].map(({ summary }) => summary),
  ...slack.state.channels.flatMap(({ messages }) => messages.map(({ blocks }) => JSON.stringify(blocks))),
  ...slack.state.whispers.map(({ text }) => text),
];

/** Messages without a link to {@link consoleUrl}, and checks whose **Details** do not lead to their run. */
export function unlinkedMessages(harness: Harness, written: Written = harness.code): string[] {
  const misleading = [...written.checks.values()].filter(({ externalId, detailsUrl }) => {
    const repository = harness.memory.peek(`RUN#${externalId}`, 'META')?.['repository'] as { id: string } | undefined;
    return repository ? detailsUrl !== runLink(consoleUrl, repository.id, externalId) : detailsUrl === undefined;
  });
  return [
    ...messagesOf(harness, written).filter((text) => !text.includes(`${consoleUrl}r/`)),
    ...misleading.map(({ name, detailsUrl }) => `The details of ${name} lead to ${detailsUrl}`),
  ];
}
