import { describe, expect, it } from 'vitest';
import { registry } from '../adapters/registry.ts';
import type { ActiveLine } from '../model/config/plan.ts';
import { authorizeLines } from '../policy/authorize/authorize-lines.ts';
import { policyFrom } from '../policy/read/read.ts';
import { activateLines } from './activate.ts';
import type { PlanParseResult } from './read/parse.ts';
import { readPlan } from './read/read.ts';

const recipe = `api: { base_url: "https://id.example", production: true, headers: { X-Version: "2" } }
ops:
  login:
    kind: resource
    summary: A login method.
    params: { provider: { type: string, required: true } }
    http: { read: { path: "/logins/{provider}" }, create: { method: PUT, path: "/logins/{provider}" } }
  realm:
    kind: resource
    summary: A realm.
    http: { read: { path: /realm }, create: { method: PUT, path: /realm } }
`;
const read = (providers: string, ...lines: string[]): PlanParseResult =>
  readPlan(
    `version: 1\nproviders: { ${providers} }\nchanges:\n${lines.map((line, at) => `  - { id: l${at}, ${line} }\n`).join('')}`,
    'plan',
    registry,
    (name) => (name === 'acme' ? recipe : undefined),
  );

function active(providers: string, ...lines: string[]): readonly ActiveLine[] {
  const { plan, problems } = read(providers, ...lines);
  if (!plan) throw new Error(problems.map(({ message }) => message).join('\n'));
  return activateLines(
    plan,
    { environment: 'preview', scope: 'pr-1', branch: 'x', sha: 'a', pullRequest: 1 },
    registry,
  );
}
const blocks = (providers: string, ...lines: string[]): unknown[] =>
  active(providers, ...lines).map(({ provider }) => provider);

const env = 'adapter: vercel, op: env';
const request = 'adapter: http, op: action, api: shop, request: { path: /x }';

describe('`provider` on a line', () => {
  it('overrides keys for that line only, and is no parameter', () => {
    const lines = active('vercel: { project: web, team: acme }', `${env}, provider: { project: 007 }`, env);

    expect(lines.map(({ provider }) => provider)).toEqual([
      { project: '007', team: 'acme' },
      { project: 'web', team: 'acme' },
    ]);
    expect(lines[0]?.params).toEqual(lines[1]?.params);
  });

  it('is checked by the policy as part of the block [SEC-240]', () => {
    const policy = policyFrom('version: 1\nenvironments: { preview: { providers: { vercel: [{ project: web }] } } }');
    const lines = active('vercel: { project: web }', env, `${env}, provider: { project: billing }`);

    expect(authorizeLines(policy, 'preview', lines, () => [])).toMatchObject([{ details: { line: 'l1' } }]);
  });

  it('completes a partial block, or stands in for a missing one', () => {
    const line = `${env}, provider: { project: admin }`;

    expect(blocks('vercel: { team: acme }', line)).toEqual([{ project: 'admin', team: 'acme' }]);
    expect(blocks('', line)).toEqual([{ project: 'admin' }]);
    expect(blocks('', `${request}, provider: { base_url: "https://b.example" }`)).toEqual([
      { shop: { base_url: 'https://b.example' } },
    ]);
  });

  it('replaces a whole key of the line’s API, and brings its credential', () => {
    const shared = 'http: { shop: { base_url: "https://a.example", auth: { bearer_env: A_TOKEN } } }';
    const [line] = active(shared, `${request}, provider: { auth: { header: X-Key, value_env: B_TOKEN } }`);

    expect(line?.provider).toEqual({
      shop: { base_url: 'https://a.example', auth: { header: 'X-Key', value_env: 'B_TOKEN' } },
    });
    expect(line?.credentials).toEqual(['B_TOKEN']);
  });

  it('keeps a recipe’s headers and cannot clear its `production`', () => {
    expect(blocks('', 'recipe: acme.realm, provider: { production: false, headers: { X-Team: a } }')).toEqual([
      { acme: { base_url: 'https://id.example', production: true, headers: { 'X-Version': '2', 'X-Team': 'a' } } },
    ]);
  });

  it('can give the URL that a recipe leaves to the plan', () => {
    const line = 'recipe: auth0.callback_url, client_id: abc, url: "https://a.example"';
    const own = `${line}, provider: { base_url: "https://eu.auth0.com/api/v2" }`;

    expect(blocks('', own)).toMatchObject([{ auth0: { base_url: 'https://eu.auth0.com/api/v2' } }]);
    expect(read('', own, line).problems[0]?.message).toContain('needs the URL of your instance');
  });

  it('stays a parameter of a recipe that has one of that name', () => {
    const [line] = active('', 'recipe: acme.login, provider: "sso-${ctx.scope}"');

    expect(line?.params['vars']).toEqual({ provider: 'sso-pr-1' });
  });

  it.each([
    ['', `${env}, provider: admin`, 'as in `provider: { project: admin }`'],
    ['', `${env}, provider: null`, 'as in `provider: { project: admin }`'],
    ['', `${env}, provider: { team: acme }`, '`project` is missing'],
    ['vercel: { project: web }', `${env}, provider: { projet: a }`, 'did you mean `project`'],
    ['vercel: { project: web }', `${env}, provder: { project: a }`, 'did you mean `provider`'],
    ['', `${env}, provider: { project: "a-\${ctx.scope}" }`, 'not supported in a provider block'],
    ['', 'adapter: vercel, op: envs, provider: a', 'there is no op'],
    ['', 'adapter: http, op: action, request: { url: "https://a.example" }, provider: { account: a }', 'names no API'],
  ])('is refused with {%s} and {%s}', (providers, line, message) => {
    expect(read(providers, line).problems.map((one) => one.message)).toEqual([expect.stringContaining(message)]);
  });

  it('reports a mistake in the shared block once, at that block', () => {
    const lines = [`${env}, provider: { project: a }`, `${env}, provider: { project: b }`];

    expect(read('vercel: { taem: acme }', ...lines).problems).toMatchObject([{ at: { line: 2 } }]);
    expect(read('vercel: { team: acme }', ...lines, env).problems).toMatchObject([{ at: { line: 2 } }]);
  });
});
