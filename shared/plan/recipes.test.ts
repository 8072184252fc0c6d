import { describe, expect, it } from 'vitest';
import { registry } from '../adapters/registry.ts';
import { activateLines } from './activate.ts';
import { readRecipe } from './catalog/read-recipe.ts';
import { listRecipe } from './catalog/recipe-listing.ts';
import { readPlan } from './read/read.ts';
import { builtinRecipes } from './recipes/builtin/index.ts';

const context = { environment: 'preview', scope: 'pr-7', branch: 'Fix/Cart', sha: 'a'.repeat(40), pullRequest: 7 };
const own = `api: { base_url: https://api.uptime.example, production: true }
ops:
  check:
    kind: resource
    params:
      name: { type: string, required: true }
      seconds: { type: integer, default: 60 }
    http:
      read: { path: "/checks/{name}" }
      create: { path: /checks }
      fields: { interval: { param: seconds } }
  ping:
    kind: action
    http: { path: /ping }
`;
const dns = 'recipe: cloudflare.dns_cname, zone_id: z, name: a.example.com, target: b.example.com';

function read(lines: readonly string[], apis = '', files: Record<string, string> = { uptime: own }) {
  const text = `version: 1\nproviders: { http: { ${apis} } }\nchanges:\n${lines.map((line, at) => `  - { id: l${at}, ${line} }\n`).join('')}`;
  return readPlan(text, 'plan.yaml', registry, (provider) => new Map(Object.entries(files)).get(provider));
}

function activate(...given: Parameters<typeof read>) {
  const { plan, problems } = read(...given);
  expect(problems).toEqual([]);
  return plan ? activateLines(plan, context, registry) : [];
}

describe('a recipe line', () => {
  it('expands with defaults and without omitted parameters', () => {
    const [line] = activate([dns]);
    expect(line).toMatchObject({ adapter: 'http', op: 'resource', credentials: ['CLOUDFLARE_API_TOKEN'] });
    expect(line?.params['fields']).toEqual({ content: 'b.example.com', proxied: false, ttl: 1 });
  });

  it('joins an output with text and depends on its line', () => {
    const [, line] = activate([
      dns,
      'recipe: stripe.webhook_endpoint, name: n, url: { from: l0.hostname }, path: /hook',
    ]);
    expect(line).toMatchObject({
      needs: ['l0'],
      params: { fields: { url: { parts: [{ from: 'l0.hostname' }, '/hook'] } } },
    });
  });

  it.each(['1.10', '007', '8080', 'true'])('keeps the unquoted text %s as typed', (typed) => {
    expect(activate([`recipe: heroku.config_var, app: a, key: K, value: ${typed}`])[0]?.params['value']).toBe(typed);
  });

  it('lets a block override defaults, but not remove the need for approval', () => {
    const apis = 'eu: { recipe: github, headers: { X-Team: web } }, uptime: { production: false }';
    const [hook, check] = activate(
      [
        'recipe: github.repo_webhook, api: eu, owner: o, repo: r, url: "https://a.example"',
        'recipe: uptime.check, name: n',
      ],
      apis,
    );
    expect(hook?.provider).toMatchObject({
      eu: { headers: { 'X-Team': 'web', 'X-GitHub-Api-Version': '2022-11-28' } },
    });
    expect(check?.provider).toMatchObject({ uptime: { production: true } });
  });

  it('prefers the repository’s file to a built-in recipe', () => {
    expect(activate(['recipe: stripe.check, name: n'], '', { stripe: own })[0]?.params['vars']).toEqual({ name: 'n' });
  });

  it('checks a pattern again after interpolation', () => {
    expect(() =>
      activate(['recipe: turso.database_branch, organization: o, parent: p, name: "${ctx.git.branch}"']),
    ).toThrow('`name`: must match');
  });

  it('keeps an action’s trigger when the recipe changes', () => {
    const [before, after] = [own, own.replace('/ping', '/v2/ping')].map(
      (uptime) => activate(['op: action, recipe: uptime.ping'], '', { uptime })[0]?.params,
    );
    expect(after).toEqual({ ...before, path: '/v2/ping', trigger: [['recipe', 'uptime.ping']] });
  });

  it.each([
    [`${dns}, proxyed: true`, 'did you mean `proxied`'],
    [`${dns}, ttl: soon`, 'must be a number'],
    [`${dns}, ttl: 90000`, 'maximum of 86400'],
    [`${dns}, op: list_item`, 'needs `op: resource`'],
    [`${dns}, api: other`, 'has no API `other`'],
    [`${dns}, comment: { from: l0.host }`, 'has no output `host`'],
    ['recipe: workos.redirect_uri', '`uri` is missing'],
    ['recipe: workos.redirect_uri, uri: example.com', 'as in `https://'],
    ['recipe: workos.redirect_uri, uri: { secret: env://A }', 'cannot be a secret'],
    ['recipe: workos.redirect_uri, uri: { keep: true }', 'no live value'],
    ['recipe: resend.api_key, name: n, permission: full_acess', 'did you mean `full_access`'],
    ['recipe: svix.endpoint, app_id: a, uid: u, url: "https://a.example", secret: hunter2', 'cannot be a literal'],
    ['recipe: stripe.webhook_endpoint, name: n, url: { secret: env://A }', 'joined with other text'],
    ['recipe: sentry.deploy, organization: o, version: v, environment: e, name: n, destroy: delete', 'must be `keep`'],
    ['recipe: auth0.callback_url, client_id: c, url: "https://a.example"', 'base_url'],
    ['recipe: stripe.cupon', 'did you mean `stripe.coupon`'],
    ['recipe: strpe.coupon', 'did you mean `stripe`'],
    ['recipe: ../secrets.x', 'lockkeeper-recipes/<provider>.yaml'],
    ['recipe: stripe.constructor', 'there is no recipe'],
    ['recipe: [stripe]', 'there is no recipe'],
    ['recipe: uptime.ping', 'needs `op: action`'],
    ['adapter: stripe, op: coupon', '`recipe: stripe.coupon`'],
    ['recipe: kinde.callback_url', 'not supported'],
    [`${dns}, credential: { secret: env://A }`, 'not supported'],
    [`${dns}, comment: { secret: "bws://id" }`, 'not supported'],
    ['adapter: cloud_run, op: revision', 'not supported'],
  ])('%s is one error at its line', (line, message) => {
    expect(read([dns, line]).problems).toMatchObject([
      { message: expect.stringContaining(message), at: { file: 'plan.yaml', line: 5 } },
    ]);
  });

  it.each([
    ['cloudflare: { auth: { command: [token] } }', 'not supported'],
    ['cloudflare: { auth: { digest: { user_env: U } } }', 'not supported'],
    ['cloudflare: { encoding: xml }', 'not supported'],
    ['other: { recipe: stripe.coupon }', '`recipe: stripe`'],
    ['cloudflare: { recipe: stripe }', 'belongs to the recipe `stripe`'],
  ])('the block %s is one error', (block, message) => {
    expect(read([dns], block).problems).toMatchObject([{ message: expect.stringContaining(message) }]);
  });
});

describe('a recipe file', () => {
  it.each([
    ['base_url', 'base_ur', 1, 'did you mean `base_url`'],
    ['kind: resource', 'kind: resorce', 4, 'did you mean `resource`'],
    ['required: true', 'pattern: "("', 6, 'regular expression'],
    ['required: true', 'required: false', 6, 'a path uses this parameter'],
    ['default: 60', 'default: soon', 7, 'must be a number'],
    ['seconds: {', 'api: {', 7, 'key of the line itself'],
    ['path: /checks', 'path: /checks, method: GET', 10, 'must be `POST`'],
    ['param: seconds', 'param: second', 11, 'did you mean `seconds`'],
    ['interval:', 'db: { from: db.host }, interval:', 11, 'cannot refer to a line'],
    ['interval:', 'api_token: abc, interval:', 11, 'looks like a secret'],
    ['path: /ping', 'path: ping', 14, 'must start with'],
  ])('with %s changed to %s is reported once, at line %i', (from, to, line, message) => {
    const { problems } = read(['recipe: uptime.check, name: a', 'recipe: uptime.check, name: b'], '', {
      uptime: own.replace(from, to),
    });
    expect(problems.filter((problem) => problem.message.includes(message))).toMatchObject([
      { at: { file: 'lockkeeper-recipes/uptime.yaml', line } },
    ]);
  });

  it.each([
    '',
    '[]',
    'api: {',
    'api: {}\nops: {}',
    'api: {}\nops: { a: { kind: resource, http: { vars: 1, read: null } } }',
  ])('%j is invalid', (text) => {
    expect(readRecipe(text, 'uptime', registry).problems).not.toEqual([]);
  });

  it.each([...builtinRecipes])('could hold the built-in %s, whose example lines are valid', (provider, recipe) => {
    expect(readRecipe(JSON.stringify(recipe), provider, registry).problems).toEqual([]);
    for (const { example, providers = '{}' } of listRecipe(provider, recipe, registry))
      expect(
        readPlan(`version: 1\nproviders: ${providers}\nchanges:\n- ${example}`, 'plan.yaml', registry),
      ).toMatchObject({ problems: [], warnings: [] });
  });
});
