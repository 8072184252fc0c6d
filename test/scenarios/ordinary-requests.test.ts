import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { consoleUrl } from '../support/invariants/console-links.ts';
import { asRead } from './advice/suggestions.ts';
import { ordinaryRequests, playRequest } from './ordinary-requests.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

interface Block {
  readonly text?: { readonly text: string };
  readonly elements?: readonly { readonly text: string | { readonly text: string } }[];
}

/** Without the dialogs of its buttons. */
const cardText = (blocks: readonly unknown[]): string =>
  (blocks as readonly Block[])
    .flatMap(({ text, elements = [] }) => [text?.text ?? [], elements.map((one) => one.text)].flat())
    .map((text) => (typeof text === 'string' ? text : text.text))
    .join('\n');

/** What a reader sees without unfolding anything. */
const inSight = (markup: string): string =>
  asRead(markup.replace(/<details>.*/s, '').replaceAll(/<[^|>]+\|([^>]+)>|\[([^\]]+)\]\(http[^)]+\)/g, '$1$2'))
    .replaceAll(/[*`\u200B]|&emsp;|^#+ |^- /gm, '')
    .replaceAll(/\s+/g, ' ')
    .trim();

const planLinks = (text: string): string[] => text.match(/https?:[^)|]*\/(?:approvals|runs)\/\w+/g) ?? [];

it.each([
  ['variable', 460, 370, ['(#2, kim,'], ['CHECKOUT_MODE (production) · classic → express']],
  [
    'terraform',
    770,
    660,
    ['(#2, kim,', 'delete aws_s3_bucket.exports', 'delete and create aws_dynamodb_table.orders'],
    ['update 24 resources', 'aws_lambda_function.worker: memory_size, timeout', 'create 12 resources'],
  ],
  [
    'migration',
    460,
    370,
    ['(#2, kim,', 'Not rehearsed: sql/002_drop'],
    ['run command npm run migrate', 'setup: npm ci', 'new file sql/002_drop'],
  ],
  [
    'hold',
    770,
    680,
    ['(#4, kim,', 'Checkout errors are up', 'Approving also lifts the hold'],
    ['Approved: 0 of 2', 'payment-retries', 'cart-badge'],
  ],
  ['rollback', 830, 750, ['back to “Change storefront”', 'is held'], ['express → classic']],
] as const)(
  'the comment and the card of a request are short, and have one link and one way to decide: %s',
  async (name, longestComment, longestCard, before, after) => {
    const { comment, blocks } = await playRequest(cloud, ordinaryRequests[name], consoleUrl);
    for (const [whole, longest, decision] of [
      [comment, longestComment, /^Review the plan\. To approve, comment \/lockkeeper approve \w{12}\. To reject,/],
      [cardText(blocks), longestCard, /^Review the plan · [^→]* UTC Approve Reject/],
    ] as const) {
      const text = inSight(whole);
      const at = text.indexOf('Review the plan');
      expect(planLinks(whole)).toEqual([expect.stringContaining(`${consoleUrl}r/710382145/#/approvals/`)]);
      expect(text.slice(at)).toMatch(decision);
      for (const part of before) expect(text.slice(0, at)).toContain(part);
      for (const part of after) expect(text.slice(at)).toContain(part);
      expect(text).not.toMatch(/[0-9a-f]{13}|\(not shown\)/);
      expect(whole).not.toMatch(/\(unchanged\)|all files/);
      expect(text.length).toBeLessThanOrEqual(longest);
    }
  },
);

it('without a console, the one link leads to the check run', async () => {
  const { comment, blocks } = await playRequest(cloud, ordinaryRequests.migration);
  expect(planLinks(comment)).toEqual([expect.stringMatching(/\/acme\/storefront\/runs\/\d+$/)]);
  expect(planLinks(cardText(blocks))).toEqual(planLinks(comment));
});

it('without a console, a rollback’s comment links to the commit’s checks, because its own comes later', async () => {
  const { comment } = await playRequest(cloud, ordinaryRequests.rollback);
  expect(comment).toMatch(/\[Review the plan\]\(\S+\/commit\/\w{40}\/checks\)/);
});
