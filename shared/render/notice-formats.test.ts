import { expect, test } from 'vitest';
import { chatFormats } from '../model/config/notify.ts';
import { type Notice, noticeLimits } from './notice.ts';
import { chatBodies } from './notice-formats.ts';

const noticeOf = (text: string): Notice => ({ title: text, rows: [text], footer: text });
const url = 'https://console.example.test/r/1/#/runs/a';

const hostile = [
  '@everyone @here @channel <!channel> <@U123> <!subteam^S1> <@&42> <#7> <at>Kim</at>',
  '[here](https://evil.example) <https://evil.example|here> www.evil.example discord.gg/evil',
  '{{DATE(2027-01-01T00:00:00Z)}} <t:1:R> </x:1>',
];

test.each(chatFormats)('no text in a %s message mentions anyone or links anywhere [SEC-1004]', (format) => {
  for (const text of hostile) {
    const body = JSON.stringify(chatBodies[format](noticeOf(text), undefined)).replace(/"\$schema":"[^"]+"/, '');
    expect(body).not.toMatch(/@[\w&]|<[!@#/\w]|:\/\/|\]\(|\{\{|www\.|\.gg\//);
    expect(body).toContain(text.match(/everyone|evil|DATE/)?.[0]);
  }
});

test('Discord is told to mention nobody, and its markup is escaped', () => {
  expect(chatBodies.discord({ title: 'a', rows: ['# **b** ||c|| `d`', '1. _e_ \\'], footer: 'f' }, url)).toEqual({
    embeds: [
      {
        title: 'a',
        description: '\\# \\*\\*b\\*\\* \\|\\|c\\|\\| \\`d\\`\n1\\. \\_e\\_ \\\\',
        footer: { text: 'f' },
        url,
      },
    ],
    allowed_mentions: { parse: [] },
  });
});

test('Teams gets an Adaptive Card whose text is never Markdown', () => {
  const block = { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text: '**a**' }] };
  expect(chatBodies.teams(noticeOf('**a**'), url)).toMatchObject({
    type: 'message',
    attachments: [
      {
        contentType: 'application/vnd.microsoft.card.adaptive',
        content: { type: 'AdaptiveCard', body: [block, block, block], actions: [{ type: 'Action.OpenUrl', url }] },
      },
    ],
  });
});

test.each(['&', '<', '@', '鳥', '*'])('the longest notice of %s fits each service', (character) => {
  const row = character.repeat(noticeLimits.row);
  const notice = { title: character.repeat(noticeLimits.title), rows: Array(noticeLimits.rows).fill(row), footer: row };
  const slack = chatBodies.slack(notice, url) as { text: string; blocks: { text?: { text: string } }[] };
  expect(Math.max(...slack.blocks.map(({ text }) => text?.text.length ?? 0))).toBeLessThanOrEqual(3000);
  expect(slack.text.length).toBeLessThanOrEqual(4000);
  expect(Buffer.byteLength(JSON.stringify(chatBodies.teams(notice, url)))).toBeLessThan(20_000);
  type Embed = { title: string; description: string; footer: { text: string } };
  const [{ title, description, footer }] = (chatBodies.discord(notice, url) as { embeds: [Embed] }).embeds;
  expect(title.length).toBeLessThanOrEqual(256);
  expect(description.length).toBeLessThanOrEqual(4096);
  expect(title.length + description.length + footer.text.length).toBeLessThanOrEqual(6000);
});
