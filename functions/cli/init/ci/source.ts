/** Where a job gets Lockkeeper. It is always pinned, and comes from a registry only if the user names one of its versions. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orUndefined, usageError } from '../../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import { remoteAddress } from '../../../../shared/platform/git/remote-address.ts';
import { localGit } from '../../checkout/git/local-git.ts';

export interface Source {
  /** `owner/name@ref`, if it is a repository that may be on GitHub. */
  readonly action?: string;
  /** What `npm install` takes. */
  readonly package: string;
}

export const placeholderSource: Required<Source> = {
  action: 'OWNER/lockkeeper@COMMIT',
  package: 'git+https://HOST/OWNER/lockkeeper.git#COMMIT',
};

const placeholderRow =
  /^[^#\n]*\b(?:uses|LOCKKEEPER_PACKAGE): *["']?((?:[^\s"']*[/@#])?(?:OWNER|HOST|COMMIT)(?![\w.-])[^\s"']*)/m;

/** A workflow's source, if it has a word that the manual and {@link placeholderSource} use in place of a name. */
export const placeholderIn = (workflow: string): string | undefined => placeholderRow.exec(workflow)?.[1];

/** Only an exact version: a range or a tag could change what runs with production's secrets. */
export const isOnNpm = (spec: string): boolean => /^(@[\w.-]+\/)?lockkeeper@\d+\.\d+\.\d+(-[\w.-]+)?$/.test(spec);

/** Undefined for a file, and for a version on npm. */
export const hostOfPackage = (spec: string): string | undefined => URL.parse(spec)?.hostname.toLowerCase() || undefined;

/** A repository without a host is on github.com. @throws LockkeeperError USAGE */
export function parseSource(text: string): Source {
  const [, repository, ref] = /^(\w[\w.-]*\/[\w.-]+)@([\w./-]+)$/.exec(text) ?? [];
  const source = ref ? inRepository(`github.com/${repository}`, ref) : fromAddress(text);
  if (source) return source;
  throw usageError(
    '--ci-source must be a repository with a commit, the address of a tarball without credentials, or an exact version on npm.',
    'For GitHub, pass <owner>/lockkeeper@<commit>. For GitLab, pass git+https://<host>/<group>/lockkeeper.git#<commit>, https://<host>/<name>.tgz or lockkeeper@<version>.',
  );
}

function fromAddress(text: string): Source | undefined {
  if (isOnNpm(text) || /^(https:\/\/|\.{0,2}\/)[\w.:/%+-]+\.tgz$/.test(text)) return { package: text };
  // Without `./`, npm would take `vendor/x.tgz` for a repository on GitHub.
  if (/^[\w.][\w./%+-]*\.tgz$/.test(text)) return { package: `./${text}` };
  const [, address, ref] = /^(?:git\+)?https:\/\/([^@#]+?)(?:\.git)?#(.+)$/.exec(text) ?? [];
  return address && ref ? inRepository(address, ref) : undefined;
}

function inRepository(address: string, ref: string): Source | undefined {
  const [, path] = /^[\w.-]+(?::\d+)?\/([\w.-]+(?:\/[\w.-]+)+)$/.exec(address) ?? [];
  if (path === undefined || !/^[\w./-]+$/.test(ref)) return undefined;
  const mayBeGitHub = path.split('/').length === 2 && !/^[^/]*(gitlab|bitbucket)/.test(address);
  return { ...(mayBeGitHub && { action: `${path}@${ref}` }), package: `git+https://${address}.git#${ref}` };
}

/** The commit that this program comes from: its checkout's, or the one that npm installed. */
export async function ownSource(start: string = import.meta.dirname): Promise<Source | undefined> {
  const folder = packageFolder(start);
  const git = existsSync(join(folder, '.git')) ? await localGit(folder) : undefined;
  const [remote, commit] = git ? [git.remote, git.facts.sha] : (installedFrom(folder)?.split('#') ?? []);
  return remote && commit ? inRepository(remoteAddress(remote), commit) : undefined;
}

const packageFolder = (folder: string): string =>
  existsSync(join(folder, 'package.json')) || dirname(folder) === folder ? folder : packageFolder(dirname(folder));

const installedFrom = (folder: string): string | undefined =>
  orUndefined(() => {
    const lock = readFileUpTo(join(dirname(folder), '.package-lock.json'), 64 * maxBytes.projectFile);
    return String(JSON.parse(lock.toString('utf8')).packages['node_modules/lockkeeper'].resolved);
  });
