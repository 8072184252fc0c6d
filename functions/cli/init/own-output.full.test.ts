import { describe, expect, test } from 'vitest';
import { registry } from '../../../shared/adapters/registry.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { readPolicy } from '../../../shared/policy/read/read.ts';
import { git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { initAs } from './init.fixture.ts';
import { drizzle, hostFiles, nextApp, roots, textsOf } from './samples.fixture.ts';

const packages = (...names: string[]) => ({
  'package.json': JSON.stringify({ dependencies: Object.fromEntries(names.map((name) => [name, '1'])) }),
});

/** One for each form of plan and policy that a first `init` writes. */
const starts: Readonly<Record<string, readonly [files: Record<string, string>, flags?: string]>> = {
  'examples, which end in a commented line': [{}],
  'no line': [{}, '--database none --app-host none'],
  'only comments': [roots('envs/preview')],
  'a last line whose values are comments': [{ 'netlify.toml': '', '.env': 'MAIL=1' }],
  'stacks and their policy': [roots('envs/prod', 'envs/dev', 'envs/blue')],
  'a CDK app': [{ 'cdk.json': '{ "app": "node app.js" }' }],
  'every provider that needs a host': [packages('@supabase/ssr', '@clerk/expo', 'launchdarkly-node-server-sdk')],
  'MySQL and Pages': [{ ...packages('@planetscale/database'), 'wrangler.toml': 'pages_build_output_dir = "d"' }],
  'production in a private repository': [
    { ...nextApp, ...drizzle },
    '--production migrate,promote,rehearse --visibility private',
  ],
  'an app without a database': [hostFiles.render],
  'a plan in a folder of its own': [{ ...nextApp, ...drizzle, 'apps/.keep': '' }, '--plan apps/shop.plan.yaml'],
};

const moves = [
  '',
  '--add-migrations',
  '--app-host heroku',
  '--app-host vercel',
  '--visibility private',
  '--production migrate',
  '--ci github',
  '--ci gitlab',
];

/** A Williams square: each move comes once at each position, and once directly after each other move. */
const orders = moves.map((_, row) =>
  moves.map((__, at) => moves[(row + (at % 2 ? (at + 1) / 2 : moves.length - at / 2)) % moves.length] ?? ''),
);

describe.each(Object.entries(starts))('after a first plan with %s', (_, [files, first = '']) => {
  const path = /--plan (\S+)/.exec(first)?.[1] ?? 'release.plan.yaml';

  test.each(orders)('init accepts its own output, from "%s"', async (...order) => {
    const top = scratchFolder();
    git(top, 'init', '--initial-branch=main');
    const run = (flags: string, more = {}) => initAs({ flags: flags.split(' ').filter(Boolean) }, more, top, path);
    let last = await run(first, files);
    for (const move of order) {
      // The team adopts a migration tool after its first plan.
      const adopted = move === '--add-migrations' ? drizzle : {};
      if (move.startsWith('--production') && !('migrate' in last.lines)) {
        await expect(run(move)).rejects.toThrow('No line migrates previews');
        continue;
      }
      const after = await run(move, adopted);
      expect(readPlan(after.plan, path, registry).problems, move).toEqual([]);
      expect(readPolicy(after.policy || 'version: 1', 'lockkeeper.yaml').problems, move).toEqual([]);
      expect(Object.keys(after.lines), move).toEqual(expect.arrayContaining(Object.keys(last.lines)));
      for (const [, id = ''] of after.text.matchAll(/(?:changes\.|\bLine )([a-z][\w-]*)/g))
        expect(after.lines, after.text).toHaveProperty([id]);
      if (move === '--add-migrations' && !('wrangler.toml' in files)) expect(after.lines).toHaveProperty('migrate');
      if (move === '--app-host heroku') expect(after.policy).toContain('api.heroku.com');
      expect(textsOf(await run(move)), `${move} twice`).toEqual(textsOf(after));
      last = after;
    }
  });
});
