import type { FileContent } from '../../ports/code-host.ts';
import { type Git, gitFailed } from './git.ts';

/** Reads a file at a commit. Uses `ls-tree` first, because `cat-file` fails the same way for a missing path and a broken repository. */
export async function fileAt(git: Git, path: string, commit: string): Promise<FileContent> {
  if (commit.startsWith('-')) throw gitFailed(`${commit} is not a commit`);
  // Entries are `<mode> <type> <id>\t<path>`, ended by NUL; a link is a blob of mode 120000.
  const { bytes } = await git.run('--literal-pathspecs', 'ls-tree', '-z', '--full-tree', commit, '--', path).catch(async (error: unknown) => {
    if ((await git.line('rev-parse', '--verify', '--quiet', `${commit}^{commit}`).catch(() => commit)) !== undefined) throw error;
    throw gitFailed(
      `Commit ${commit.slice(0, 7)} is not in this checkout: run \`git fetch origin ${commit}\`. In GitHub Actions, check out with \`fetch-depth: 0\``,
      error,
    );
  });
  const [mode, type, id = ''] = bytes.toString('utf8').split(/[ \t]/, 3);
  if (!mode) return undefined;
  if (type !== 'blob' || mode === '120000') return 'not-a-file';
  return (await git.run('cat-file', 'blob', id)).bytes;
}
