import { expect, it } from 'vitest';
import { triggerFindings } from './github-triggers.ts';

const expected = { defaultBranch: 'trunk', hasReleases: true, pullRequestTypes: ['opened', 'closed'] };
const withPush = (push: string): string =>
  `on: { push: ${push}, pull_request: { types: [opened, closed] }, schedule: [{ cron: x }], workflow_dispatch: }`;

it.each(['null', '{ branches: trunk }', '{ branches: [main, trunk] }', '{ branches: ["**"] }'])(
  'accepts the push filter %s',
  (push) => {
    expect(triggerFindings(withPush(push), expected)).toEqual([]);
  },
);

it('fails if pushes are limited to the former default branch', () => {
  expect(triggerFindings(withPush('{ branches: [main] }'), expected)).toMatchObject([{ ok: false }]);
});

it.each([
  ['[push, pull_request]', 'pull_request (closed), schedule, workflow_dispatch'],
  ['workflow_dispatch', 'pull_request (opened, closed), push, schedule'],
])('notes what `on: %s` lacks', (on, missing) => {
  expect(triggerFindings(`on: ${on}`, expected)).toMatchObject([
    { ok: true, says: `the workflow does not start on ${missing}` },
  ]);
});
