import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { Problem } from '../../../shared/errors/error.ts';
import type { Screen } from '../../queries/result.ts';
import type { Selector } from '../model/input.ts';
import { recipesCommand } from './recipes.ts';
import { validate } from './validate.ts';

const screen: Screen = { paint: (_style, text) => text, colour: false, width: 100 };
const recipe = 'api: { base_url: https://cdn.example }\nops:\n  purge: { kind: action, http: { path: /purge } }\n';
const selector = { plan: 'release.plan.yaml' } as Selector;

function folderWith(files: Record<string, string>): { cwd: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-recipes-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'lockkeeper-recipes'));
  writeFileSync(join(cwd, selector.plan), 'version: 1\nchanges: [{ id: purge, op: action, recipe: cdn.purge }]\n');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'lockkeeper-recipes', name), text);
  return { cwd };
}

describe('lockkeeper tools recipes', () => {
  it('lists built-in and repository recipes with an example line', () => {
    const text = recipesCommand({}, folderWith({ 'cdn.yaml': recipe, 'README.md': 'Notes' })).text(screen);
    expect(text).toContain('recipe: stripe.coupon');
    expect(text).toContain(
      'cdn.purge (lockkeeper-recipes/cdn.yaml)\n  - { id: cdn_purge, adapter: http, op: action, recipe: cdn.purge }',
    );
  });

  it('shows one provider in detail', () => {
    const { document, text } = recipesCommand({ recipe: 'datadog' }, folderWith({}));
    expect(document['recipes']).toMatchObject([
      { host: 'api.datadoghq.com', credentials: ['DD_API_KEY', 'DD_APP_KEY'] },
    ]);
    expect(text(screen)).toContain('status (live / paused, default live)');
  });

  it('wraps to the screen without changing the examples', () => {
    const { document, text } = recipesCommand({}, folderWith({}));
    const output = text({ ...screen, width: 80 });
    expect(output.split('\n').filter((row) => row.length > 80)).toEqual([]);
    const examples = output.match(/^ {2}- \{.*?\n\n/gms)?.flatMap((example) => parse(example));
    expect(examples).toEqual((document['recipes'] as { example: string }[]).map(({ example }) => parse(example)));
  });

  it('suggests a name', () => {
    expect(() => recipesCommand({ recipe: 'strpe' }, folderWith({}))).toThrow('did you mean `stripe`');
  });
});

describe('lockkeeper validate', () => {
  it('warns of a recipe that releases code beside a migration, and still exits with 0', () => {
    const folder = folderWith({ 'cdn.yaml': recipe.replace('kind: action', 'releases_code: true, kind: action') });
    const migrate = '{ id: migrate, adapter: command, op: run, run: ./migrate, migrations: db }';
    writeFileSync(
      join(folder.cwd, selector.plan),
      `version: 1\nchanges: [{ id: purge, op: action, recipe: cdn.purge }, ${migrate}]\n`,
    );
    const { exit, text } = validate(selector, folder);
    expect(exit).toBe(0);
    expect(text(screen)).toMatch(
      /MIGRATION_UNORDERED line `purge` .* `preview` and `production`.*`depends_on: \[migrate\]`/,
    );
  });

  it('accepts a recipe that is not merged yet', () => {
    expect(validate(selector, folderWith({ 'cdn.yaml': recipe })).text(screen)).toContain(
      'lockkeeper-recipes/cdn.yaml is valid',
    );
  });

  it('warns while a recipe differs from the default branch', () => {
    const folder = folderWith({ 'cdn.yaml': recipe });
    const warnings = (): unknown =>
      (validate(selector, folder).document['warnings'] as Problem[]).filter(({ code }) => code !== 'POLICY_DENIED');
    expect(warnings()).toMatchObject([
      { code: 'RECIPE_NOT_MERGED', message: expect.stringContaining('does not have') },
    ]);
    for (const command of [
      'init -b main',
      'add .',
      '-c user.name=A -c user.email=a@example.test commit --no-gpg-sign -m recipe',
    ])
      execFileSync('git', command.split(' '), folder);
    expect(warnings()).toEqual([]);
    writeFileSync(join(folder.cwd, 'lockkeeper-recipes/cdn.yaml'), recipe.replace('/purge', '/flush'));
    expect(warnings()).toMatchObject([{ message: expect.stringContaining('another version') }]);
  });

  it('reports used, unused and misnamed recipe files once each', () => {
    const broken = recipe.replace('action', 'acton');
    const { exit, document } = validate(
      selector,
      folderWith({ 'cdn.yaml': broken, 'other.yaml': broken, 'third.yml': recipe }),
    );
    expect(exit).toBe(2);
    expect(document['problems']).toMatchObject(
      ['cdn.yaml', 'other.yaml', 'third.yml'].map((name) => ({ at: { file: `lockkeeper-recipes/${name}` } })),
    );
  });
});
