import { expect, test } from 'vitest';
import { repository } from '../../../test/support/harness/harness.ts';
import { acceptedBy, entryFor, plantHooks, webhookEvents } from '../../../test/support/harness/notifications.ts';
import { channel } from '../../../test/support/harness/slack.ts';
import { createStackHarness } from '../../../test/support/harness/stacks.ts';
import { consoleUrl } from '../../../test/support/invariants/console-links.ts';
import { linesOf, merged, releasedRows, scan, stagingWith } from '../../intake/dashboard/several-rows.fixture.ts';
import { boxesNow, setPolicy, theIssue } from '../dashboard/dashboard.fixture.ts';

const withSlack = stagingWith(undefined, { slack: { channel } });
const receivers = JSON.stringify(
  ['slack', 'teams', 'discord', 'webhook'].map((one) => entryFor(one, { on: ['drift'] })),
);

async function noticeAfterEdit(dashboard: string, lines = linesOf()) {
  const self = await releasedRows(withSlack, linesOf(), createStackHarness({ overridePorts: () => ({ consoleUrl }) }));
  const { harness } = self;
  plantHooks(harness);
  await merged(harness, 'two', lines, withSlack);
  setPolicy(harness, withSlack, `${dashboard}\nnotify: ${receivers}`);
  self.state('infra/net').live.set('thing.a', 'canary-by-hand');
  await scan(harness);
  const slack = JSON.stringify(harness.slack.state.channels.flatMap(({ messages }) => messages));
  const texts = [slack, ...['slack', 'teams', 'discord'].flatMap((format) => acceptedBy(harness, format))];
  const issueUrl = `${harness.world().codeHost.channels?.repositoryUrl(repository)}/issues/${theIssue(harness).number}`;
  expect(texts).toHaveLength(4);
  expect(texts.join()).not.toContain('canary');
  return { harness, texts: texts.map((text) => text.replaceAll('*', '')), issueUrl };
}

test('a notice links to the dashboard and the console, and advises the row’s Repair', async () => {
  const { harness, texts, issueUrl } = await noticeAfterEdit('{enabled: true}');
  for (const text of texts)
    for (const part of [issueUrl, consoleUrl, 'select Repair on the dashboard']) expect(text).toContain(part);
  expect(webhookEvents(harness)).toMatchObject([{ type: 'drift.found', data: { dashboardUrl: issueUrl } }]);
});

test('if another resource of the stack is pending, it advises the row’s Apply', async () => {
  const [net, ...others] = linesOf();
  const { harness, texts } = await noticeAfterEdit('{enabled: true}', [
    { ...net, variables: { a: '1', c: '1' } },
    ...others,
  ]);
  expect(boxesNow(harness).map(({ marker }) => marker.box)).toEqual(['rescan', 'apply']);
  for (const text of texts) expect([text.includes('select Apply'), text.includes('Repair')]).toEqual([true, false]);
});

test('without a dashboard, it advises a command', async () => {
  const { texts } = await noticeAfterEdit('{enabled: false}');
  for (const text of texts) {
    expect(text).toContain('lockkeeper drift reconcile net --env staging --branch main');
    expect(text).not.toContain('dashboard');
  }
});
