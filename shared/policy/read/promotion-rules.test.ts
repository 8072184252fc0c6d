import { expect, test } from 'vitest';
import { environmentsIn } from '../policy.ts';
import { soakIn } from '../promotion.ts';
import { policyFrom, readPolicy } from './read.ts';

const policy = (environments: object, more: object = {}): string =>
  JSON.stringify({ version: 1, events: { push: Object.keys(environments) }, environments, ...more });
const after = (environment: string, more: object = {}): object => ({ after: { environment, ...more } });
const chain = { staging: {}, production: after('staging') };

test.each([
  ['an unknown environment', policy({ staging: {}, production: after('stagign') }), /not declared.*`staging`/],
  [
    'a near miss, even without `events`',
    policy({ staging: {}, production: after('stagign') }, { events: {} }),
    /`staging`/,
  ],
  ['an undeclared environment that `events.push` leaves out', policy({ production: after('staging') }), /not declared/],
  [
    'a cycle, even without `events`',
    policy({ qa: after('production'), production: after('qa') }, { events: {} }),
    /cycle/,
  ],
  ['a cycle', policy({ qa: after('production'), production: after('qa') }), /cycle \(qa after production after qa\)/],
  ['itself', policy({ production: after('production') }), /cycle/],
  ['an environment that no push applies', policy(chain, { events: { push: ['production'] } }), /no push applies/],
  [
    'an environment that one of the plans skips',
    policy(chain, {
      plans: [
        { name: 'app', path: 'app.yaml' },
        { name: 'dns', path: 'dns.yaml', events: { push: ['production'] } },
      ],
    }),
    /the plan `dns` to `production` but not to `staging`/,
  ],
  ['an upstream for previews', policy({ staging: {}, preview: after('staging') }), /events.pull_request/],
  ['a soak without a unit', policy({ staging: {}, production: after('staging', { soak: '30' }) }), /as in `30m`/],
  ['a soak of a month', policy({ staging: {}, production: after('staging', { soak: '30d' }) }), /`14d` or less/],
])('`after` cannot name %s', (_what, text, message) => {
  expect(readPolicy(text, 'lockkeeper.yaml').problems[0]).toMatchObject({
    code: 'POLICY_INVALID',
    message: expect.stringMatching(message),
  });
});

test('without `events.push`, a push applies production and its upstream environments, which need no block', () => {
  const parsed = policyFrom(`
version: 1
environments:
  production:
    after: { environment: staging, soak: 30m, verify: [smoke] }
    windows: [{ allow: "Mon-Thu 09:00-16:00", zone: Europe/Berlin }]
    approve_on_pull_request: true
    rules:
      - { name: keep data, match: { op: neon.branch, action: [delete, replace] }, then: deny }
      - { name: access, match: { type: "aws_iam_*" }, then: review, required: 2, approvers: [{ team: acme/security }] }
      - { name: banners, match: { line: banner, action: update }, then: allow }
`);
  expect(parsed.plans[0]?.events.push).toEqual(['staging', 'production']);
  expect(environmentsIn(parsed)).toContain('staging');
  const three = policyFrom(policy({ production: after('staging'), staging: after('dev') }, { events: {} }));
  expect(three.plans[0]?.events.push).toEqual(['dev', 'staging', 'production']);
});

test('an environment with two downstream ones gets the longer soak and the lines of both', () => {
  const text = policy({
    staging: {},
    eu: after('staging', { soak: '2h', verify: ['smoke'] }),
    production: after('staging', { verify: ['smoke', 'ping'] }),
  });
  expect(soakIn(policyFrom(text), 'staging')).toEqual({ soakMs: 7_200_000, verify: ['ping', 'smoke'] });
});

test.each([
  ['4h', /no push releases `eu`.*, but `production` must still wait for its `soak`/],
  ['1h', /no push releases `eu`, so a commit gets there only if somebody applies it$/],
])('warns of an environment with `after` and a soak of %s that no push releases', (soak, message) => {
  const environments = { staging: {}, production: after('staging', { soak: '1h' }), eu: after('staging', { soak }) };
  const warningsOf = (more?: object) => readPolicy(policy(environments, more), 'lockkeeper.yaml').warnings;
  expect(warningsOf({ events: {} })).toMatchObject([
    { code: 'POLICY_DOUBTFUL', message: expect.stringMatching(message) },
  ]);
  expect(warningsOf()).toEqual([]);
});
