import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import type { DriftItem } from '../../../../shared/model/ledger/drift.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { parseCommandLine } from '../../command-line.ts';
import type { Invocation } from '../../model/input.ts';
import { schemaCommand } from '../schema.ts';
import { validate } from '../validate.ts';
import { initialize } from './init.ts';

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-init-'));
});
afterEach(() => rmSync(cwd, { recursive: true }));

const write = (path: string, text: string) => {
  mkdirSync(dirname(join(cwd, path)), { recursive: true });
  writeFileSync(join(cwd, path), text);
};
const read = (path = 'release.plan.yaml') => readFileSync(join(cwd, path), 'utf8');
const files = () => readdirSync(cwd).sort();
const render = (result: CommandResult): string => result.text({ paint: painter(false), colour: false, width: 100 });

function parse(...flags: string[]): Invocation {
  const parsed = parseCommandLine(['init', ...flags], '1');
  if ('text' in parsed) throw new Error(parsed.text);
  return parsed.invocation;
}

const unexpectedPlan = (): never => {
  throw new Error('nothing was to be planned');
};
const start = (...flags: string[]) => initialize(parse(...flags), { cwd }, unexpectedPlan);

const drift = (key: string, label: string, adapter = 'vercel', op = 'env'): DriftItem => ({
  kind: 'unmanaged',
  adapter,
  op,
  line: 'env',
  resource: { key, label, id: `id of ${label}` },
  message: '',
});
const found = [
  drift('env:preview:*:API', 'API'),
  drift('env:preview:feat:ONE', 'ONE'),
  drift('env:preview:*:OTHER', 'OTHER'),
];

/** A fake plan run that reports these resources. */
const planFinding =
  (drift: readonly DriftItem[], rest: object = {}, meanwhile = () => {}) =>
  async (): Promise<CommandResult> => {
    meanwhile();
    return { exit: 0, document: { environment: 'preview', lines: [], drift, ...rest }, text: () => '' };
  };
const adopting = (runPlan: ReturnType<typeof planFinding>, ...flags: string[]) =>
  initialize(parse(...flags), { cwd }, runPlan);

const plan = `version: 1
providers: { vercel: { project: p }, neon: { project: n } }
changes:
  - { id: env, adapter: vercel, op: env, values: { HERE: x } }
`;

describe('init without a plan file', () => {
  it('writes a valid plan for the detected providers, and lists them', async () => {
    write(
      'package.json',
      JSON.stringify({
        dependencies: { '@neondatabase/serverless': '1', '@clerk/nextjs': '6' },
        devDependencies: { vercel: '40' },
      }),
    );
    write('.vercel/project.json', JSON.stringify({ projectId: 'prj_abc', orgId: 'team_x' }));
    write('.neon', JSON.stringify({ projectId: 'calm-river-1' }));
    const result = await start();
    expect(result).toMatchObject({
      exit: 0,
      document: {
        created: true,
        path: 'release.plan.yaml',
        detected: { todo: [], assumed: false, found: [{ id: 'neon' }, { id: 'vercel' }, { id: 'clerk' }] },
        added: [],
      },
    });
    for (const part of ['project: calm-river-1', 'project: prj_abc', 'team: team_x', 'db.connection_string'])
      expect(read()).toContain(part);
    expect(read()).toMatch(/^rollback: restore\b/m);
    expect(validate(parse(), { cwd })).toMatchObject({ exit: 0, document: { warnings: [] } });
    expect(render(result)).toContain('= Neon: package.json: @neondatabase/serverless, .neon');
  });

  it.each([
    ['DIRECT_URL', 'direct'],
    ['DATABASE_URL_UNPOOLED', 'direct'],
    ['POSTGRES_URL_NON_POOLING', 'direct'],
    ['POSTGRES_URL', 'pooled'],
  ])('takes %s from the Neon branch', async (name, kind) => {
    write('.env.example', `DATABASE_URL=\n${name}=\n`);
    await start();
    expect(read()).toContain(`  ${name}: { from: db.${kind}_connection_string }`);
    expect(read()).not.toContain(`env://${name}`);
    expect(validate(parse(), { cwd })).toMatchObject({ exit: 0 });
  });

  it.each([
    ['@clerk/nextjs', false],
    ['@clerk/clerk-expo', true],
    ['@clerk/expo', true],
  ])('proposes a Clerk redirect for native apps only: %s', async (name, proposed) => {
    write('package.json', JSON.stringify({ dependencies: { [name]: '1' } }));
    await start();
    expect(read().includes('redirect_allow')).toBe(proposed);
  });

  it.each([
    ['nothing at all', {}, true, ['neon', 'vercel']],
    ['Vercel alone', { 'vercel.json': '{}' }, false, ['vercel']],
    ['Neon alone', { '.env.local': 'NEON_API_KEY=1\n' }, false, ['neon']],
    ['Clerk alone', { 'package.json': '{"dependencies":{"@clerk/nextjs":"6"}}' }, false, ['vercel']],
    [
      'files that are broken',
      { 'package.json': '{', '.vercel/project.json': '[]', '.neon': '' },
      false,
      ['neon', 'vercel'],
    ],
  ])('%s: the plan is valid, and says what to fill in', async (_, there, assumed, adapters) => {
    for (const [path, text] of Object.entries(there)) write(path, text);
    const result = await start();
    const { detected } = result.document as {
      detected: { assumed: boolean; todo: { path: string; placeholder: string }[] };
    };
    expect(detected.assumed).toBe(assumed);
    const { exit, document } = validate(parse(), { cwd });
    const messages = (document['warnings'] as { message: string }[]).map(({ message }) => message);
    expect(exit).toBe(0);
    expect(messages).toEqual(detected.todo.map(({ placeholder }) => expect.stringContaining(placeholder)));
    expect([...read().matchAll(/^ {4}adapter: (\w+)$/gm)].map(([, adapter]) => adapter)).toEqual(adapters);
    expect(detected.todo.length).toBeGreaterThan(0);
    for (const { path, placeholder } of detected.todo) {
      expect(read()).toContain(`project: ${placeholder}`);
      expect(render(result)).toContain(`Fill in ${path} (${placeholder})`);
    }
  });

  it('suggests variable names from an example file, and copies no values (I1)', async () => {
    write(
      '.env.example',
      'STRIPE_SECRET_KEY=sk_live_51HcanaryCanary\nPEM="-----BEGIN\nAAAACANARY=\n-----"\nexport NODE_ENV=test\nDATABASE_URL=postgres://a:canarypassword@h/d\n',
    );
    write('.env', 'CLERK_SECRET_KEY=sk_test_canary\nVERCEL_PROJECT_ID=prj_canary\nMIICANARY=\n');
    const result = await start();
    expect(read()).toContain('# STRIPE_SECRET_KEY: { secret: env://STRIPE_SECRET_KEY }');
    expect(result.document).toMatchObject({ detected: { found: [{ id: 'vercel' }, { id: 'clerk' }] } });
    expect(`${read()}${render(result)}${JSON.stringify(result.document)}`).not.toMatch(
      /canary|sk_live|sk_test|NODE_ENV/i,
    );
  });

  it('reports providers without an adapter', async () => {
    write('wrangler.toml', 'name = "api"\nmain = "src/index.ts"\n');
    expect(render(await start())).toContain(
      '? Cloudflare Workers: wrangler.toml. No built-in adapter supports this provider. Use `http.resource`',
    );
  });

  it('wires the variables of a linked Supabase project to its branch', async () => {
    write('vercel.json', '{}');
    write('supabase/.temp/project-ref', 'abcdefghijklmnopqrst\n');
    write('.env.example', 'VITE_SUPABASE_URL=\nVITE_SUPABASE_ANON_KEY=\nVITE_SUPABASE_SECRET_KEY=\n');
    await start();
    expect(read()).toContain('project: abcdefghijklmnopqrst');
    expect(read()).toContain('VITE_SUPABASE_ANON_KEY: { from: supabase.publishable_key }');
    expect(read()).not.toContain('supabase.secret_key');
  });

  it('reads the PlanetScale database from .pscale.yml and wires its password', async () => {
    write('netlify.toml', '');
    write('.pscale.yml', 'org: acme\r\ndatabase: "shop"\r\nbranch: dev\r\n');
    await start();
    expect(read()).toContain('organization: acme\n    database: shop');
    expect(read()).toContain('DATABASE_URL: { from: db-password.connection_string }');
  });

  it('wires a Netlify site to the database, and lists the LaunchDarkly keys to fill in', async () => {
    write('.netlify/state.json', '{"siteId":"site-1234"}');
    write(
      'package.json',
      JSON.stringify({
        dependencies: { '@netlify/neon': '1', '@clerk/nextjs': '1', '@launchdarkly/node-server-sdk': '1' },
      }),
    );
    expect(render(await start())).toContain('providers.launchdarkly.environment');
    expect(read()).toMatch(
      /site: site-1234.*adapter: netlify.*DATABASE_URL: \{ from: db.connection_string \}.*op: flag_target/s,
    );
    expect(read()).not.toContain('vercel');
  });

  it.each([
    [
      'wrangler.toml',
      '# name = "old"\nname = \'shop\'\npages_build_output_dir = "dist"\n[vars]\nname = "other"\nmain = "x"\n',
    ],
    [
      'wrangler.jsonc',
      '// Pages\n{ "$schema": "https://a.example/s", "name": "shop", "pages_build_output_dir": "dist", "bindings": [{ "name": "other" }], /* "name": "old" */ }',
    ],
  ])('reads the Pages project from %s', async (file, text) => {
    write(file, text);
    await start();
    expect(read()).toMatch(/project: shop\n.*op: pages_env/s);
  });

  it('only prints the file with --dry-run', async () => {
    const result = await start('--dry-run');
    expect(files()).toEqual([]);
    expect(result.document).toMatchObject({
      created: false,
      dryRun: true,
      text: expect.stringContaining('version: 1'),
    });
    expect(render(result)).toContain('changes:');
  });

  it('rejects --adopt', async () => {
    await expect(start('--adopt', 'x')).rejects.toThrow(/release\.plan\.yaml does not exist/);
    expect(files()).toEqual([]);
  });

  it('adds the state folder to .gitignore once, keeping its content', async () => {
    write('.gitignore', 'node_modules');
    expect((await start()).document).toMatchObject({ ignored: '.lockkeeper/' });
    expect(read('.gitignore')).toBe('node_modules\n.lockkeeper/\n');
    rmSync(join(cwd, 'release.plan.yaml'));
    expect((await start()).document).not.toHaveProperty('ignored');
    expect(read('.gitignore')).toBe('node_modules\n.lockkeeper/\n');
  });
});

describe('init with a plan file', () => {
  beforeEach(() => write('release.plan.yaml', plan));

  it('appends lines for unmanaged resources and keeps every existing byte', async () => {
    const result = await adopting(
      planFinding([...found, drift('branch:Feat/X', 'Neon branch Feat/X', 'neon', 'branch')]),
    );
    expect(result.document).toMatchObject({
      created: false,
      detected: null,
      added: [
        { id: 'env-preview', adapter: 'vercel', op: 'env', keys: ['env:preview:*:API', 'env:preview:*:OTHER'] },
        { id: 'env-preview-feat', keys: ['env:preview:feat:ONE'] },
        { id: 'branch-feat-x', keys: ['branch:Feat/X'] },
      ],
    });
    expect(read().slice(0, plan.length)).toBe(plan);
    expect(read().slice(plan.length)).toBe(`  # Existing resources, adopted by \`lockkeeper init\`.
  - id: env-preview
    adapter: vercel
    op: env
    environments: [preview]
    target: preview
    branch: "*"
    values:
      API: { keep: true }
      OTHER: { keep: true }
  - id: env-preview-feat
    adapter: vercel
    op: env
    environments: [preview]
    target: preview
    branch: feat
    values:
      ONE: { keep: true }
  - id: branch-feat-x
    adapter: neon
    op: branch
    environments: [preview]
    name: Feat/X
`);
    expect(validate(parse(), { cwd })).toMatchObject({ exit: 0 });
  });

  it('skips resources that are already planned or reported twice', async () => {
    const lines = [
      { id: 'env', adapter: 'vercel', op: 'env', status: 'create', changes: [{ key: 'env:preview:*:API' }] },
    ];
    const result = await adopting(planFinding([...found, ...found], { lines }));
    expect(result.document['added']).toMatchObject([
      { keys: ['env:preview:feat:ONE'] },
      { keys: ['env:preview:*:OTHER'] },
    ]);
  });

  it('adds a number to an id that is taken', async () => {
    write('release.plan.yaml', plan.replace('id: env,', 'id: env-preview,'));
    expect((await adopting(planFinding(found.slice(0, 1)))).document['added']).toMatchObject([{ id: 'env-preview-2' }]);
  });

  it.each(['env:preview:*:API', 'API', 'id of API'])('adopts only %s when it is named', async (name) => {
    expect((await adopting(planFinding(found), '--adopt', name)).document['added']).toMatchObject([
      { keys: ['env:preview:*:API'] },
    ]);
  });

  it('rejects an unknown name and lists the candidates', async () => {
    const refused = adopting(planFinding(found), '--adopt', 'ONE', '--adopt', 'NOTHING');
    await expect(refused).rejects.toMatchObject({
      problem: {
        code: 'USAGE',
        message: 'No unmanaged resource matches NOTHING.',
        hint: expect.stringContaining('env:preview:*:OTHER'),
      },
    });
    expect(read()).toBe(plan);
  });

  it('only prints the lines with --dry-run', async () => {
    const result = await adopting(planFinding(found), '--dry-run');
    expect([read(), files()]).toEqual([plan, ['release.plan.yaml']]);
    expect(result.document).toMatchObject({ dryRun: true, text: expect.stringContaining('API: { keep: true }') });
  });

  it('does not overwrite a file edited during planning', async () => {
    const edited = `${plan}# mine\n`;
    await expect(adopting(planFinding(found, {}, () => write('release.plan.yaml', edited)))).rejects.toThrow(
      /changed during planning/,
    );
    expect([read(), files()]).toEqual([edited, ['release.plan.yaml']]);
  });

  it('warns about unsupported ops, keys with interpolation and masked keys', async () => {
    const result = await adopting(
      planFinding([
        drift('x#y=z', 'an item', 'http', 'list_item'),
        drift('branch:${ctx.sha}', 'odd', 'neon', 'branch'),
        drift('branch:[REDACTED]', 'masked', 'neon', 'branch'),
      ]),
    );
    expect(result.document).toMatchObject({
      added: [],
      warnings: ['an item', 'odd', 'masked'].map((label) => ({ message: expect.stringContaining(label) })),
    });
    expect(read()).toBe(plan);
  });

  it('returns the error of a failed plan', async () => {
    const failed: CommandResult = {
      exit: 3,
      problem: { code: 'LOCK_HELD', message: 'held' },
      document: {},
      text: () => 'held',
    };
    expect(await adopting(async () => failed)).toMatchObject({ exit: 3, problem: { code: 'LOCK_HELD' } });
  });

  it('rejects an invalid plan file before planning', async () => {
    write('release.plan.yaml', plan.replace('op: env', 'op: envy'));
    await expect(initialize(parse(), { cwd }, unexpectedPlan)).rejects.toBeInstanceOf(LockkeeperError);
  });
});

describe('the link to the JSON Schema', () => {
  const name = 'release.plan.schema.json';
  const packaged = `node_modules/lockkeeper/docs/${name}`;
  const linkOf = (path?: string): string | undefined => /^# yaml-language-server: \$schema=(.*)/.exec(read(path))?.[1];
  const published = (file: string): string =>
    readFileSync(new URL(`../../../../docs/${file}`, import.meta.url), 'utf8');

  it('points to a new copy if the project does not depend on Lockkeeper', async () => {
    write(packaged, '{}');
    expect(render(await start())).toContain(`Created ${name}`);
    expect([linkOf(), read(name)]).toEqual([`./${name}`, published(name)]);
  });

  it.each([packaged, name])('reuses %s in the repository root', async (schema) => {
    write('.git/HEAD', '');
    write(schema, '{}');
    write('apps/web/package.json', '{ "devDependencies": { "lockkeeper": "*" } }');
    await start('--plan', 'apps/web/web.yaml');
    expect([linkOf('apps/web/web.yaml'), read(schema)]).toEqual([`../../${schema}`, '{}']);
    expect(readdirSync(join(cwd, 'apps/web'))).not.toContain(name);
  });

  it('can be updated with the schema command', () => {
    expect(render(schemaCommand(parse()))).toBe(published(name));
    expect(render(schemaCommand({ ...parse(), schemaOf: 'policy' }))).toBe(published('lockkeeper.schema.json'));
  });
});

describe('files from other systems', () => {
  it('are read in UTF-16, and named if they cannot be read', async () => {
    writeFileSync(join(cwd, '.env.example'), '\uFEFFNEON_PROJECT_ID=\r\n', 'utf16le');
    writeFileSync(join(cwd, '.env'), '# M\xfcller\nCLERK_SECRET_KEY=canary\n', 'latin1');
    write('package.json', '{ "dependencies": ');
    const text = render(await start());
    for (const part of [
      'Neon: .env.example',
      'Clerk: .env',
      '.env is not UTF-8 or UTF-16',
      'package.json is not a valid JSON object',
    ])
      expect(text).toContain(part);
    expect(text).not.toContain('canary');
  });

  it.each([
    ['is not UTF-8 or UTF-16', Buffer.from('projects: [{ dir: M\xfcller }]', 'latin1')],
    ['is larger than 1 MiB', Buffer.alloc(2 ** 20 + 1, '#')],
  ])('stop init if atlantis.yaml %s', async (fault, bytes) => {
    writeFileSync(join(cwd, 'atlantis.yaml'), bytes);
    await expect(start()).rejects.toThrow(fault);
    expect(files()).toEqual(['atlantis.yaml']);
  });
});
