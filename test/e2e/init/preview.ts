/** Takes an application from `init` to a preview with a real database. */
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { expect, onTestFinished } from 'vitest';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { query, startPostgresSim } from '../../support/postgres/neon.ts';
import { openTlsFront } from '../../support/postgres/tls-front.ts';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';

interface Preview {
  readonly exit: number | null;
  readonly printed: string;
  readonly password: string;
  /** Of the preview's database, which a failed run deletes, and of its parent. */
  readonly tables: { readonly preview: unknown[]; readonly main: unknown[] };
}

/** The system's programs, and the runtimes that both CodeBuild's image and GitHub's runner have. */
export function runnerPath(): string {
  const folder = scratchFolder();
  // A version manager's `python3` needs the user's HOME, so this asks for the program behind it.
  const locators = {
    npm: 'command -v npm',
    npx: 'command -v npx',
    go: 'command -v go',
    python3: 'python3 -c "import sys; print(sys.executable)"',
  };
  symlinkSync(process.execPath, join(folder, 'node'));
  for (const [name, locator] of Object.entries(locators)) {
    const path = execFileSync('sh', ['-c', `${locator} || true`], { encoding: 'utf8' }).trim();
    if (path !== '') symlinkSync(path, join(folder, name));
  }
  return `${folder}:/usr/bin:/bin`;
}

/** Runs `init`, fills in the project's id, and applies a pull request. @param create writes the application. */
export async function previewOf(create: (folder: string) => void): Promise<Preview> {
  const sim = await startPostgresSim();
  onTestFinished(() => sim.stop());
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  const newest = (): URL => new URL(sim.urlOf(sim.state().neon.projects[0]?.branches.at(-1)?.name ?? ''));
  const { port, authority } = await openTlsFront(() => newest().searchParams.get('host') ?? '');
  sim.control.set({ neon: { localPort: port } });
  const trusted = join(scratchFolder(), 'trusted.pem');
  writeFileSync(trusted, [authority, ...getCACertificates()].join('\n'));
  Object.assign(user.environment, apiUrls(sim.urls), {
    NEON_API_KEY: canaries.NEON_API_KEY,
    PATH: runnerPath(),
    NODE_EXTRA_CA_CERTS: trusted,
    SSL_CERT_FILE: trusted,
  });

  create(user.folder);
  expect(await user.run('init')).toMatchObject({ exit: 0 });
  user.plan(
    readFileSync(join(user.folder, 'release.plan.yaml'), 'utf8').replace(
      'fill-in-the-neon-project-id',
      demo.neonProject,
    ),
  );
  user.git('add', '.');
  user.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Add the app');
  user.git('branch', 'main');
  const { exit, stdout, stderr } = await user.run('apply', '--pr', '1');
  const tablesAt = (url: string): Promise<unknown[]> =>
    query(url, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'");
  const tables = { preview: await tablesAt(newest().href), main: await tablesAt(sim.urlOf('main')) };
  return { exit, printed: stdout + stderr, password: newest().password, tables };
}
