import { chmodSync, existsSync, mkdirSync, realpathSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { nameGap, openCheckout } from '../../../shared/iac/checkout/checkout.ts';
import { TarError, type TarFile } from '../../../shared/iac/checkout/tar-file.ts';
import { outsideGap, type SourceTree, sourceTree } from '../../../shared/iac/checkout/tree.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';

/**
 * Writes a stored checkout into `folder`, with the modes of a checkout under umask 022. Links are made last, so nothing is written through one.
 * A gap becomes a link to itself: reading it fails, where a missing file might be taken for a deleted one.
 *
 * @throws ToolFailed `source-unusable`
 */
export function unpackSource(packed: Uint8Array, folder: string): SourceTree {
  try {
    const tree = sourceTree(openCheckout(packed));
    const { file: files = [], link: links = [] } = Object.groupBy(tree.files.values(), ({ link }) =>
      link === undefined ? 'file' : 'link',
    );
    for (const path of tree.folders.keys()) tryName(() => makeFolder(join(folder, path)));
    for (const file of [...files, ...links])
      if (!tryName(() => writeEntry(join(folder, file.path), file))) tree.gaps.set(file.path, nameGap(file.path));
    // A file system that ignores case may resolve a link differently from the tree.
    for (const { path } of links.filter((link) => escapes(join(folder, link.path), folder))) {
      rmSync(join(folder, path));
      tree.gaps.set(path, outsideGap(path));
    }
    for (const path of tree.gaps.keys()) tryName(() => symlinkSync(basename(path), join(folder, path)));
    return tree;
  } catch (error) {
    throw unusable(
      error instanceof TarError
        ? error.message
        : `the archive cannot be unpacked (${(error as NodeJS.ErrnoException).code ?? 'invalid'})`,
    );
  }
}

function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o755);
}

function writeEntry(path: string, { body, executable, link }: TarFile): void {
  if (link === undefined) {
    writeFileSync(path, body, { flag: 'wx' });
    chmodSync(path, executable ? 0o755 : 0o644);
  } else symlinkSync(link, path);
}

/** Returns false if the file system rejects the name. */
function tryName(write: () => void): boolean {
  try {
    write();
    return true;
  } catch (error) {
    if (['ENAMETOOLONG', 'EEXIST', 'EILSEQ', 'EINVAL'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return false;
    throw error;
  }
}

const escapes = (link: string, folder: string): boolean =>
  existsSync(link) && !isInside(realPath(link), realPath(folder));

/** Uses the native resolver, because Node's own resolves `..` after a symbolic link against the link's folder instead of its target. */
const realPath = realpathSync.native;

const isInside = (path: string, folder: string): boolean => path === folder || path.startsWith(folder + sep);

const unusable = (why: string): ToolFailed =>
  new ToolFailed({ cause: 'source-unusable', message: `The commit's files cannot be used: ${why}.` });

/**
 * Resolves a path from the plan file to an absolute path in the checkout.
 * @param from the folder in `source` that `path` is relative to.
 * @throws ToolFailed `source-unusable` if the path is missing or outside the checkout.
 */
export function pathInSource(source: string, from: string, path: string, is: 'folder' | 'file'): string {
  const wanted = resolve(from, path);
  const named = relative(source, wanted) || '.';
  const found = isInside(wanted, source) && existsSync(wanted) ? realPath(wanted) : undefined;
  if (found === undefined || !isInside(found, realPath(source)))
    throw unusable(`there is no ${is} ${named.startsWith('..') ? 'of that name' : named} in the commit`);
  const stats = statSync(found);
  if (is === 'folder' ? !stats.isDirectory() : !stats.isFile()) throw unusable(`${named} is not a ${is}`);
  return found;
}
