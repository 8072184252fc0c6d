/** Records the same releases in a state folder and in PostgreSQL, with the CLI, a real Terraform and real commands. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { interrupted, repositoryFiles, terraformRoot, tools } from './cli-story.ts';
import { recordingRepository, removeLocalFiles } from './recording-repository.ts';
import { checkout, newFixturePath } from './release-folder.ts';
import { startStateBackend } from './state-backend.ts';

type Role = 'preview' | 'production';

async function openRepository() {
  const repository = recordingRepository(checkout);
  const { folder, env, commit, lockkeeper } = repository;
  const backend = await startStateBackend(folder);
  onTestFinished(backend.stop);
  const PATH = `${join(checkout, 'test/support/signed-out')}:${join(folder, 'tools')}:${backend.PATH}`;
  mkdirSync(join(folder, 'tools'));
  for (const [name, text] of Object.entries(tools)) writeFileSync(join(folder, 'tools', name), text, { mode: 0o755 });
  Object.assign(env, { PATH, CHECKPOINT_DISABLE: '1' });
  commit(repositoryFiles);
  const secrets: Partial<Record<Role, string>> = {};

  async function run(role: Role, line: string, expected: object = { ok: true }): Promise<Record<string, string>> {
    env['LOCKKEEPER_STATE'] = secrets[role];
    const document = await lockkeeper(...line.split(' '));
    expect(document, `${line}: ${JSON.stringify(document)}`).toMatchObject(expected);
    return document as Record<string, string>;
  }
  return { ...repository, secrets, run };
}
type Repository = Awaited<ReturnType<typeof openRepository>>;

const complete = { receipt: { status: 'complete' } };
const asks = { digest: expect.any(String) };

/** Leaves two Terraform releases and a pending one, a hold and a soak. */
async function release({ run, commit, env }: Repository): Promise<object> {
  for (const next of ['large', 'huge']) {
    await run('production', `approve ${(await run('production', 'apply --env production', asks))['digest']}`, complete);
    commit(terraformRoot(next));
  }
  const { digest, run: id } = await run('production', 'apply --env production', asks);
  await run('preview', 'apply --env held', complete);
  await run('preview', 'env hold held --reason incident');
  await run('preview', 'apply --env staging', complete);
  const { terraform_version } = JSON.parse(execFileSync('terraform', ['version', '-json'], { env, encoding: 'utf8' }));
  return { pending: { digest, run: id }, terraform: terraform_version };
}

/** Kills the CLI while the command of pull request 2 runs. */
async function interrupt({ folder, env, secrets }: Repository): Promise<void> {
  const hang = join(folder, 'tools/hang-once.armed');
  writeFileSync(hang, '');
  const args = [join(checkout, 'functions/cli/lockkeeper.mjs'), 'apply', ...interrupted.split(' ')];
  const options = { cwd: folder, env: { ...env, LOCKKEEPER_STATE: secrets.preview }, detached: true };
  const child = spawn(process.execPath, args, { ...options, stdio: 'ignore' });
  await expect.poll(() => existsSync(hang), { timeout: 120_000 }).toBe(false);
  process.kill(-Number(child.pid), 'SIGKILL');
  await once(child, 'exit');
}

test('folder.tar.gz', async () => {
  const path = newFixturePath('folder.tar.gz');
  const repository = await openRepository();
  await repository.run('preview', 'apply --pr 1', complete);
  await repository.run('preview', 'keys rotate');
  const recorded = await release(repository);
  await interrupt(repository);
  removeLocalFiles(repository.folder);
  repository.pack(path, recorded);
});

test('postgres.tar.gz', async () => {
  const path = newFixturePath('postgres.tar.gz');
  const server = await startStateServer();
  onTestFinished(server.close);
  const url = await server.createDatabase();
  const repository = await openRepository();
  const { folder, env, run, secrets, commit } = repository;
  const read = (pattern: string): string => readFileSync(join(folder, ...globSync(pattern, { cwd: folder })), 'utf8');

  // The state begins in a folder, moves to the database, and is then divided between the roles.
  await run('preview', 'apply --pr 1', complete);
  Object.assign(env, {
    LOCKKEEPER_STATE_URL: url,
    LOCKKEEPER_STATE_KEY: Buffer.alloc(32, 'fixture').toString('base64'),
  });
  await run('production', 'state copy --from local --to postgres');
  env['LOCKKEEPER_STATE_KEY'] = read('.lockkeeper/**/state-key-*').trim();
  await run('production', 'state init');
  commit({ 'lockkeeper.yaml': read('lockkeeper.yaml') });
  Object.assign(env, { LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined });
  for (const role of ['preview', 'production'] as const) secrets[role] = read(`.lockkeeper/*/${role}.secret`).trim();

  // The repository is deleted and created again, so its jobs get another id.
  const job = { GITHUB_SERVER_URL: 'http://127.0.0.1:1', GITHUB_REPOSITORY: 'acme/storefront' };
  const selected = { LOCKKEEPER_STATE_REPOSITORY: 'https://git.example.test/acme/storefront' };
  for (const variables of [{ GITHUB_REPOSITORY_ID: '42' }, { GITHUB_REPOSITORY_ID: '43', ...selected }]) {
    Object.assign(env, job, variables);
    await run('preview', 'apply --pr 3', {});
    for (const name of Object.keys({ ...job, ...variables })) env[name] = undefined;
  }

  const recorded = await release(repository);
  await interrupt(repository);
  const superuser = Object.assign(new URL(url), { username: 'postgres', password: '' }).href;
  const dump = execFileSync('pg_dump', ['--inserts', '--no-comments', superuser], { encoding: 'utf8' });
  // Lines with a backslash are commands for `psql`.
  writeFileSync(join(folder, 'state.sql'), dump.replaceAll(/^(\\|-- Dumped).*$/gm, ''));
  removeLocalFiles(folder);
  repository.pack(path, { ...recorded, secrets });
});
