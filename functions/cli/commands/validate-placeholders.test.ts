import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { newRepository } from '../first-use.fixture.ts';

async function validate(plan: string, policy = 'version: 1\n') {
  const repository = newRepository();
  repository.write({ 'release.plan.yaml': plan, 'lockkeeper.yaml': policy });
  return repository.lockkeeper('validate');
}
const planOf = (line: string): string => `version: 1\nchanges:\n  - { id: it, ${line} }\n`;

it('names the placeholder that init leaves, its place and its value, and --sim still runs', async () => {
  const repository = newRepository();
  repository.write({ 'package.json': '{ "dependencies": { "@neondatabase/serverless": "1" } }' });
  await repository.lockkeeper('init');
  repository.commit();
  repository.git('switch', '--create', 'feat');

  const { exit, text, placeholders } = await repository.lockkeeper('validate');

  expect(exit).toBe(0);
  expect(placeholders).toContainEqual({
    code: 'PLAN_DOUBTFUL',
    message: expect.stringMatching(/providers\.neon\.project.*fill-in-the-neon-project-id/),
    hint: expect.stringContaining('Settings in the Neon console'),
    at: { file: 'release.plan.yaml', line: expect.any(Number), column: expect.any(Number) },
  });
  expect(text).toContain('fill-in-the-neon-project-id');
  const simulated = await repository.lockkeeper('apply', '--sim');
  expect([simulated.exit, simulated.text]).toEqual([0, expect.not.stringContaining('placeholder')]);
});

it.each([
  [
    'adapter: vercel, op: env, provider: { project: fill-in-the-vercel-project-of-admin }',
    'provider.project',
    /Vercel/i,
  ],
  ['adapter: terraform, op: stack, path: cdktf.out/stacks/fill-in-the-stack', 'path', /with the stack\./],
  ['adapter: launchdarkly, op: flag_target, flag: fill-in-the-flag-key', 'flag', /existing flag/],
  ['recipe: fly_machines.app, app_name: shop, org_slug: fill-in-the-fly-org', 'org_slug', /fly orgs list/],
  ['recipe: heroku.app, app_name: "fill-in-the-name-${ctx.short_slug}"', 'app_name', /keep the ending/],
  ['recipe: auth0.callback_url, client_id: my-client, url: "https://a.example"', 'client_id', /Auth0/],
])('warns of %s', async (line, place, hint) => {
  expect((await validate(planOf(line))).placeholders).toMatchObject([
    { message: expect.stringContaining(place), hint: expect.stringMatching(hint), at: { line: 3 } },
  ]);
});

it('ignores comments, and names that only resemble a placeholder', async () => {
  const line = 'adapter: command, op: run, run: "./backfill-in-the-night my-zone tests/fill-in-form.js"';
  expect((await validate(`# fill-in-the-project\n${planOf(line)}`)).placeholders).toEqual([]);
});

it.each(readdirSync('docs/examples').filter((name) => !name.includes('.')))(
  'warns of the approver in the example %s',
  async (name) => {
    const read = (file: string): string => readFileSync(`docs/examples/${name}/${file}`, 'utf8');
    const { exit, placeholders } = await validate(read('release.plan.yaml'), read('lockkeeper.yaml'));
    expect(exit).toBe(0);
    expect(placeholders).toContainEqual(
      expect.objectContaining({ code: 'POLICY_DOUBTFUL', hint: expect.stringContaining('GitHub login') }),
    );
  },
);

it('a real apply advises to merge the policy that only the working tree has', async () => {
  const repository = newRepository();
  repository.write({ 'release.plan.yaml': planOf('adapter: command, op: run, run: "true"') });
  repository.commit();
  repository.git('switch', '--create', 'feat');
  repository.write({ 'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { commands: {} } }\n' });

  const { exit, text } = await repository.lockkeeper('apply');

  expect(exit).not.toBe(0);
  expect(text.replace(/\s+/g, ' ')).toMatch(/POLICY_DENIED.*already allows this.*merge it into main/);
  expect(text).not.toContain('environments.preview.commands');
});
