/** Runs each folder of docs/examples through the CLI, as its README describes. */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { caller, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';

const root = join(import.meta.dirname, '../../docs/examples');

let cli: CliPackage;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});

// `--sim` refuses a Helm release, so kubernetes/example.full.test.ts runs that example.
const examples = readdirSync(root).filter((name) => !['README.md', 'helm-neon'].includes(name));

it.each(examples)('%s is applied and destroyed under --sim', async (name) => {
  const user = caller(cli.main);
  onTestFinished(() => user.remove());
  cpSync(join(root, name), user.folder, { recursive: true });
  user.git('branch', '--move', 'main');
  user.git('add', '.');
  user.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Add the example');
  const isProduction = name.startsWith('production');
  if (!isProduction) user.git('switch', '--quiet', '--create', 'try-it');
  const scope = isProduction ? ['--env', 'production'] : ['--pr', '1'];
  const { changes } = parse(readFileSync(join(user.folder, 'release.plan.yaml'), 'utf8')) as { changes: unknown[] };

  async function expectLines(status: RegExp, ...command: string[]): Promise<void> {
    const first = await user.json(...command, '--sim', ...scope);
    const digest = /"digest": ?"([^"]+)"/.exec(first.stdout)?.[1];
    const { exit, stdout, document } = isProduction && digest ? await user.json('approve', digest, '--sim') : first;
    expect(exit, stdout).toBe(0);
    const { lines } = (document['receipt'] ?? document['report'] ?? document) as { lines?: unknown };
    expect(lines, stdout).toMatchObject(changes.map(() => ({ status: expect.stringMatching(status) })));
    expect(stdout).not.toMatch(/pscale_pw_|sb_secret_|sbpass_/);
  }

  // After waiting for a deployment, the receipt shows the earlier lines as unchanged.
  await expectLines(/^(applied|unchanged)$/, 'apply', ...(isProduction ? [] : ['--wait']));
  await expectLines(/^unchanged$/, 'plan');
  await expectLines(/^destroyed$/, 'destroy');
});
