/** Runs the recipe examples of docs/guides/http.md through the CLI. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fencesOf } from '../repository/docs/fences.ts';
import { caller, generousTiming } from './cli-caller.ts';
import { packCli } from './cli-package.ts';

const example = (language: string): string =>
  fencesOf('docs/guides/http.md').find(({ info }) => info === language)?.body ?? '';

it('applies and destroys built-in and repository recipes under --sim', async () => {
  const me = caller((await packCli(generousTiming)).main);
  onTestFinished(() => me.remove());
  const recipe = join(me.folder, 'lockkeeper-recipes/uptime.yaml');
  mkdirSync(join(me.folder, 'lockkeeper-recipes'));
  writeFileSync(recipe, example('yaml recipe'));
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), example('yaml policy').replace('[', '[api.uptime.example, '));
  me.git('add', '.');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Add a recipe');
  me.git('branch', 'main');
  rmSync(recipe);
  me.plan(
    `${example('yaml')}\n  - { id: check, recipe: uptime.check, name: shop, site: "https://\${lines.dns.hostname}" }\n`,
  );

  const applied = await me.json('apply', '--sim');
  expect(applied.document).toMatchObject({ ok: true, receipt: { status: 'complete', managed: 4 } });
  expect(applied.stdout + applied.stderr).not.toContain('whsec_');
  expect((await me.json('destroy', '--sim')).document).toMatchObject({
    ok: true,
    receipt: { status: 'complete', managed: 0 },
  });
});

it('names the simulator when it cannot serve a valid HTTP line', async () => {
  const me = caller((await packCli(generousTiming)).main);
  onTestFinished(() => me.remove());
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), example('yaml policy').replace('[', '[api.uptime.example, '));
  me.git('add', '.');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Add a policy');
  me.git('branch', 'main');
  const line = 'adapter: http, op: resource, api: uptime, destroy: keep, create: { path: /checks }';
  me.plan(`version: 1
providers: { http: { uptime: { base_url: https://api.uptime.example/v1, auth: { bearer_env: UPTIME_TOKEN } } } }
changes:
  - { id: graphql, ${line}, read: { graphql: { query: "query { check { id } }" } } }
  - { id: envelope, ${line}, find: { path: /checks, list_path: /data, match: { name: shop } } }
`);
  const { stdout } = await me.json('plan', '--sim');
  expect(stdout).toMatch(/GraphQL endpoint.*limit of the simulator/s);
  expect(stdout).not.toContain('If the error persists');
});
