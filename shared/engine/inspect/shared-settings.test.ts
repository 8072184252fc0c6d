import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import type { ReleaseContext } from '../../model/config/plan.ts';
import { activateLines } from '../../plan/activate.ts';
import { readPlan } from '../../plan/read/read.ts';
import { sharedSettingWarnings } from './shared-settings.ts';

const preview: ReleaseContext = {
  environment: 'preview',
  scope: 'pr-7',
  branch: 'feat',
  baseBranch: 'main',
  sha: 'a'.repeat(40),
  pullRequest: 7,
};

function warningsOf(text: string, context: ReleaseContext = preview): string[] {
  const { plan, problems } = readPlan(text, 'plan', registry);
  if (!plan) throw new Error(problems.map(({ message }) => message).join('\n'));
  const lines = activateLines(plan, context, registry);
  return sharedSettingWarnings({ registry }, plan, lines, context).map(({ message, hint }) => `${message}. ${hint}`);
}

const planWith = (line: string): string => `version: 1
providers:
  neon: { project: calm }
  vercel: { project: web }
  netlify: { site: web }
  cloudflare: { account: a, project: web }
changes:
  - { id: db, adapter: neon, op: branch }
  - { id: staging, adapter: neon, op: branch, name: staging }
  - { id: child, adapter: neon, op: branch, name: "of-\${lines.db.branch_id}" }
  - { id: site, adapter: vercel, op: env, branch: "*" }
  - { id: it, ${line} }
`;
const everyBranch = (value: string): string =>
  `adapter: vercel, op: env, branch: "*", values: { A: ${value}, B: same }`;

describe('a setting that all previews share', () => {
  it.each([
    '"pr_${ctx.pr.number}"',
    '"${ctx.slug}"',
    '"${ctx.scope}"',
    '"${ctx.git.branch}"',
    '"${ctx.git.short_sha}"',
    '{ from: db.connection_string }',
    '"x-${lines.child.host}"',
    '{ from: site.preview_url }',
  ])('gets a warning for the value %s', (value) => {
    expect(warningsOf(planWith(everyBranch(value)))).toEqual([
      expect.stringMatching(/`it`.* for `values.A`, .*Remove `branch`/),
    ]);
  });

  it.each(['"${ctx.env}"', '"${ctx.git.base_branch}"', '{ from: staging.connection_string }', '{ secret: env://A }'])(
    'gets none for %s',
    (value) => {
      expect(warningsOf(planWith(everyBranch(value)))).toEqual([]);
    },
  );

  it.each([
    [
      'adapter: netlify, op: env, context: deploy-preview, values: { A: { from: db.host }, B: { keep: true } }',
      'Remove `context`',
    ],
    ['adapter: cloudflare, op: pages_env, secrets: { A: { from: db.host } }', 'no values per branch'],
    ['recipe: render.env_var, service_id: srv-a, key: A, value: { from: db.host }', 'value for `value`'],
    [
      'recipe: stripe.webhook_endpoint, name: shop, url: "https://${ctx.slug}.example.com"',
      '`${ctx.slug}` in its name',
    ],
  ])('is found in {%s}', (line, says) => {
    expect(warningsOf(planWith(line))).toEqual([expect.stringContaining(says)]);
  });

  it.each([
    { ...preview, scope: 'main', environment: 'production' },
    { ...preview, scope: 'branch-feat', pullRequest: undefined, environment: 'production' },
  ])('is no concern of $scope in $environment', (context) => {
    expect(warningsOf(planWith(everyBranch('"${ctx.git.sha}"')), context)).toEqual([]);
  });
});

it('no example plan gives a shared setting a preview’s value', () => {
  const examples = globSync(join(import.meta.dirname, '../../../docs/examples/*/release.plan.yaml'));

  expect(examples.length).toBeGreaterThan(5);
  expect(examples.flatMap((path) => warningsOf(readFileSync(path, 'utf8')))).toEqual([]);
});
