import { expect, test } from 'vitest';
import { readPlan } from '../../plan/read/read.ts';
import { registry } from '../registry.ts';

function problemsOf(params: string): string[] {
  const text = `version: 1
providers: { neon: { project: shop } }
changes:
  - { id: db, adapter: neon, op: branch }
  - { id: one, adapter: command, op: run, ${params} }
`;
  return readPlan(text, 'release.plan.yaml', registry).problems.map(({ message, hint }) => `${message} ${hint ?? ''}`);
}

test.each([
  'run: [npm, run, migrate], path: apps/web, setup: npm ci, when_changed: [migrations, ../db/**/*.sql]',
  `run: 'echo "$A" $\${B}', env: { A: "\${ctx.git.branch}", B: "\${lines.db.branch_id}", C: 1 }`,
  'run: a, destroy: b, target: "shop-${ctx.slug}-${lines.db.branch_id}"',
  'run: [sleep, 1], outputs: [id], repeatable: true, when_changed: []',
  'run: a, outputs: { id: {}, key: { sensitive: true } }, setup_env: { NPM_TOKEN: { secret: env://NPM_TOKEN } }',
])('accepts %s', (params) => {
  expect(problemsOf(params)).toEqual([]);
});

test.each([
  'run: "deploy ${ctx.git.branch}"',
  'run: [sh, -c, "deploy ${ctx.git.branch}"]',
  'run: "psql ${lines.db.connection_string}"',
  'run: a, setup: "echo ${ctx.scope}"',
  'run: a, destroy: [rm, "${lines.db.branch_id}"]',
])('substitutes no value into %s [SEC-222]', (params) => {
  expect(problemsOf(params)).toEqual([expect.stringContaining('set a variable under `env`')]);
});

test.each([
  ['run: [psql, { from: db.connection_string }]', 'run'],
  ['run: "psql ${DATABASE_URL}"', '$${'],
  ['run: " "', 'empty'],
  ['run: []', 'empty'],
  ['setup: npm ci', 'run'],
  ['run: a, path: ../other', 'relative path'],
  ['run: a, path: "apps/${ctx.env}"', 'literal'],
  ['run: a, env: { PATH: /bin }', 'sets this variable itself'],
  ['run: a, env: { A: { keep: true } }', 'unknown key `keep`'],
  ['run: a, env: { API_TOKEN: abcdefgh12345 }', 'secret'],
  ['run: a, env: { A: b }, connects_to: [A, B]', 'B is not under `env`'],
  ['run: a, target: shop', 'add `destroy`'],
  ['run: a, destroy: b, target: ""', 'target'],
  ['run: a, when_changed: true', 'must be a list'],
  ['run: a, outputs: [a-b]', 'outputs'],
])('refuses %s', (params, text) => {
  expect(problemsOf(params)).toEqual([expect.stringContaining(text)]);
});
