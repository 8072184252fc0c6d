import { expect, test } from 'vitest';
import { readPolicy } from './read/read.ts';

const read = (entry: string, more = '') =>
  readPolicy(`version: 1\nnotify:\n  - { ${entry} }\n${more}`, 'lockkeeper.yaml');
const slack = 'format: slack, url: { secret: env://HOOK }';

test('an entry is read', () => {
  expect(read(`on: [approval, released, failed, drift], environments: [production], ${slack}`)).toMatchObject({
    policy: {
      notify: [{ on: ['approval', 'released', 'failed', 'drift'], environments: ['production'], url: 'env://HOOK' }],
    },
    warnings: [],
  });
});

test.each([
  'format: slack, url: "https://hooks.example.test/canary"',
  'format: slack, url: { secret: "https://hooks.example.test/canary" }',
  'format: slack, url: { secret: canary }',
  'format: webhook, url: { secret: env://HOOK }, signing_secret: whsec_canary',
])('a secret in the file is refused and not repeated: %s [SEC-1005]', (entry) => {
  const { problems } = read(`on: [failed], ${entry}`);
  expect(problems).toMatchObject([{ code: 'POLICY_INVALID', message: expect.stringContaining('env://') }]);
  expect(JSON.stringify(problems)).not.toContain('canary');
});

test.each([
  [`on: [relased], ${slack}`, /released/],
  [`on: [], ${slack}`, /notify.0.on/],
  [`on: [failed], environments: [prodution], ${slack}`, /not declared.*production/],
  ['on: [failed], format: slak, url: { secret: env://HOOK }', /slack/],
  ['on: [failed], format: slack, url: { secert: env://HOOK }', /secert.*secret/],
  ['on: [failed], format: slack', /url. is missing/],
  ['on: [failed], format: slack, url: { secret: "vaul://a/b" }', /no secret source/],
  ['on: [failed], format: webhook, url: { secret: env://HOOK }', /add `signing_secret/],
  [`on: [failed], ${slack}, signing_secret: { secret: env://KEY }`, /remove `signing_secret`/],
])('a mistake is explained: %s', (entry, message) => {
  expect(read(entry).problems).toMatchObject([{ message: expect.stringMatching(message) }]);
});

test.each([
  'production: { read_secrets: { "env://A": "env://HOOK" } }',
  'production: { read_credentials: { NEON_API_KEY: HOOK } }',
  'preview: { stacks: { secrets: { A: "env://HOOK" } } }',
])('a policy cannot give a receiver’s secret to unreviewed code: %s [SEC-1006]', (block) => {
  const { problems } = read(`on: [failed], ${slack}`, `environments: { ${block} }`);
  expect(problems).toMatchObject([{ message: expect.stringContaining('is a secret of `notify`') }]);
});

test('an entry for drift that nothing scans gets a warning', () => {
  expect(read(`on: [drift], ${slack}`).warnings).toMatchObject([{ code: 'POLICY_DOUBTFUL' }]);
  expect(read(`on: [drift], ${slack}`, 'environments: { production: { drift: { enabled: true } } }').warnings).toEqual(
    [],
  );
});
