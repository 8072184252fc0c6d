import { execFile } from 'node:child_process';
import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { builtOnce } from '../../e2e/built-once.ts';
import type { Release } from './releases.ts';

const run = promisify(execFile);

/** Today's checkout. */
export const root = join(import.meta.dirname, '..', '..', '..');

/**
 * Returns a folder with the files of the release's commit and its packages. It lasts for one test run.
 * @throws Error if this clone lacks the commit.
 */
export const releaseTree = ({ version, commit }: Release): Promise<string> =>
  builtOnce(`release-${commit}`, async (tree) => {
    const archive = join(tree, 'release.tar');
    await run('git', ['archive', '--output', archive, commit], { cwd: root }).catch((cause: unknown) => {
      throw new Error(`Cannot read ${version} from commit ${commit}. Run \`git fetch --unshallow\`.`, { cause });
    });
    await run('tar', ['-xf', archive], { cwd: tree });
    rmSync(archive);
    const installed = new Set(lockedPackages(root));
    if (lockedPackages(tree).every((locked) => installed.has(locked)))
      symlinkSync(join(root, 'node_modules'), join(tree, 'node_modules'));
    else await run('npm', ['ci', '--ignore-scripts', '--include=dev', '--prefer-offline'], { cwd: tree });
  });

function lockedPackages(tree: string): string[] {
  const { packages } = JSON.parse(readFileSync(join(tree, 'package-lock.json'), 'utf8'));
  return Object.entries<{ version: string }>(packages).flatMap(([path, { version }]) =>
    path === '' ? [] : [`${path}@${version}`],
  );
}
