import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { registry } from '../../adapters/registry.ts';
import type { Plan } from '../../model/config/plan.ts';
import { activateLines } from '../../plan/activate.ts';
import { readPlan } from '../../plan/read/read.ts';
import { orderWarningsOf } from './migration-order.fixture.ts';

type Line = { readonly id: string } & Record<string, unknown>;

const inProduction = { environments: ['production'] };
const command = { adapter: 'command', op: 'run', run: './script' };
const migrate = { id: 'migrate', ...command, migrations: 'db', ...inProduction };
const promote = { id: 'app', adapter: 'vercel', op: 'promote', ...inProduction };
const variables = { id: 'vars', adapter: 'vercel', op: 'env', values: { A: 'b' }, ...inProduction };
const cluster = { id: 'app', name: 'shop', namespace: 'shop', kubeconfig: { secret: 'env://KUBECONFIG_TEXT' } };
const chart = { ...cluster, adapter: 'helm', op: 'release', chart: 'chart' };
const script = { id: 'app', ...command, ...inProduction };

const textOf = (changes: readonly Line[]): string =>
  JSON.stringify({
    version: 1,
    providers: { vercel: { project: 'shop' }, planetscale: { organization: 'acme', database: 'shop' } },
    changes,
  });

/** The edit of each warning, by line. */
const editsOf = (lines: readonly Line[]): Record<string, string> =>
  Object.fromEntries(
    orderWarningsOf(textOf(lines)).map(({ message }) => [
      /^line `(.+?)`/.exec(message)?.[1],
      /`(depends_on: .*)`$/.exec(message)?.[1],
    ]),
  );

describe('an unordered line gets an edit that ends the warning', () => {
  const plain = { app: 'depends_on: [migrate]' };
  const request = { id: 'migrate', adapter: 'planetscale', op: 'deploy_request', branch: 'next', into: 'main' };
  it.each<[string, Line[], Record<string, string>]>([
    ['a promotion', [promote, migrate], plain],
    ['a Vercel deployment', [{ ...promote, op: 'deploy' }, migrate], plain],
    ['a chart', [{ ...chart, ...inProduction }, migrate], plain],
    [
      'manifests',
      [{ ...cluster, adapter: 'kubernetes', op: 'manifests', path: 'k8s', ...inProduction }, migrate],
      plain,
    ],
    ['a command that says so', [{ ...script, releases_code: true }, migrate], plain],
    [
      'a root that says so',
      [{ id: 'app', adapter: 'terraform', op: 'root', path: 'infra', releases_code: true, ...inProduction }, migrate],
      plain,
    ],
    [
      'a deploy script, and not its build',
      [
        { ...script, id: 'build', on_rollback: 'run' },
        { ...script, on_rollback: 'run', depends_on: ['build'] },
        migrate,
      ],
      { app: 'depends_on: [build, migrate]' },
    ],
    ['beside an op that only goes forward', [promote, request], plain],
    [
      'with variables of another project that wait',
      [promote, migrate, { ...variables, provider: { project: 'admin' }, depends_on: ['migrate'] }],
      plain,
    ],
    [
      'with a dependency in common',
      [
        { ...script, id: 'first' },
        { ...promote, depends_on: ['first'] },
        { ...migrate, depends_on: ['first'] },
      ],
      { app: 'depends_on: [first, migrate]' },
    ],
    ['in more environments than the migration', [chart, migrate], { app: 'depends_on: ["migrate?"]' }],
    [
      'with a migration for each environment',
      [chart, migrate, { ...migrate, id: 'early', environments: ['preview'] }],
      { app: 'depends_on: ["migrate?", "early?"]' },
    ],
    [
      'that waits in previews only',
      [{ ...chart, depends_on: ['early?'] }, migrate, { ...migrate, id: 'early', environments: ['preview'] }],
      { app: 'depends_on: ["early?", "migrate?"]' },
    ],
    [
      'beside a chain of migrations',
      [promote, migrate, { ...migrate, id: 'second', depends_on: ['migrate'] }],
      { app: 'depends_on: [second]' },
    ],
    [
      'where two edits would form a cycle',
      [
        promote,
        { ...script, id: 'worker', releases_code: true },
        { ...migrate, depends_on: ['worker'] },
        { ...migrate, id: 'second', depends_on: ['app'] },
      ],
      plain,
    ],
  ])('%s', (_name, lines, expected) => {
    const edits = editsOf(lines);
    expect(edits).toEqual(expected);
    expect(editsOf(lines.map((line) => ({ ...line, ...parse(edits[line.id] ?? '{}') })))).toEqual({});
  });
});

it.each<[string, Line[]]>([
  ['the migration follows the code', [promote, { ...migrate, depends_on: ['app'] }]],
  [
    'the order passes through a line',
    [{ ...promote, depends_on: ['seed'] }, { ...script, id: 'seed', depends_on: ['migrate'] }, migrate],
  ],
  ['a reference gives the order', [promote, { ...migrate, env: { URL: { from: 'app.preview_url' } } }]],
  ['the promotion waits for variables that wait', [promote, { ...variables, depends_on: ['migrate'] }, migrate]],
  ['they are in different environments', [promote, { ...migrate, environments: ['preview'] }]],
  ['the line only sets variables', [variables, migrate]],
  ['the line says that it releases no code', [{ ...chart, releases_code: false }, migrate]],
  ['only a command’s text suggests a migration', [promote, { ...script, id: 'migrate', run: 'npm run migrate' }]],
  ['one command does both', [{ ...migrate, releases_code: true }]],
])('there is no warning if %s', (_name, lines) => {
  expect(editsOf(lines)).toEqual({});
});

describe('a dependency that ends in ?', () => {
  const needsIn = (environment: string, depends_on: string[]): unknown => {
    const { plan } = readPlan(textOf([{ ...chart, depends_on }, migrate]), 'plan', registry);
    const context = { environment, scope: 'main', branch: 'main', sha: 'a'.repeat(40), pullRequest: undefined };
    const { needs, dependsOn } = activateLines(plan as Plan, context, registry).at(-1) ?? {};
    return { needs, dependsOn };
  };

  it('counts only where its line runs', () => {
    expect(needsIn('production', ['migrate?'])).toEqual({ needs: ['migrate'], dependsOn: ['migrate'] });
    expect(needsIn('preview', ['migrate?'])).toEqual({ needs: [] });
    expect(() => needsIn('preview', ['migrate'])).toThrow('does not run in `preview`');
    expect(() => needsIn('preview', ['migrate?', 'migrate'])).toThrow('does not run in `preview`');
  });

  it('must still name a line', () => {
    const { problems } = readPlan(textOf([{ ...chart, depends_on: ['migrat?'] }, migrate]), 'plan', registry);
    expect(problems).toMatchObject([{ code: 'REF_UNKNOWN' }]);
  });
});
