/**
 * Usage: GH_REPO=<owner>/<name> NPM_PUBLISH=stage|direct node infra/release/publish-npm.ts TAG
 * Publishes the tarball in `dist.release` to npm with provenance, after publish.sh. It can run again after any failure.
 * It imports no package, so that only gh and npm run with the credentials.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const name = 'lockkeeper';

/** By the value of NPM_PUBLISH. A staged version is public once a maintainer has approved it. */
const commands: ReadonlyMap<string, readonly string[]> = new Map([
  ['stage', ['stage', 'publish']],
  ['direct', ['publish']],
]);

type NpmAnswer = { readonly value: unknown; readonly error?: never } | { readonly error: NpmError };
type Npm = (...args: readonly string[]) => NpmAnswer;

interface NpmError {
  readonly code?: string;
  readonly summary?: string;
}

/** npm tries the job's OIDC identity first, and then NPM_TOKEN. It runs in `scratch`, where no project has settings for it. */
function npmIn(scratch: string): Npm {
  const { GH_TOKEN: _, ...env } = process.env;
  const registry = execFileSync('npm', ['config', 'get', 'registry'], { cwd: scratch, env, encoding: 'utf8' });
  const { host, pathname } = new URL(registry.trim());
  const settings = join(scratch, 'npmrc');
  // npm reads the variable, so the token is never on disk.
  writeFileSync(settings, env['NPM_TOKEN'] ? `//${host}${pathname}:_authToken=\${NPM_TOKEN}\n` : '');
  return (...args) => {
    const { status, stdout } = spawnSync('npm', [...args, '--json', '--ignore-scripts', `--userconfig=${settings}`], {
      cwd: scratch,
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const value = JSON.parse(stdout.trim() || 'null');
    return status === 0 ? { value } : { error: value?.error ?? { summary: 'npm was interrupted' } };
  };
}

/** A field of a published version. Undefined if there is no such version or package. */
function view(npm: Npm, versionOrTag: string, field: string): string | undefined {
  const answer = npm('view', `${name}@${versionOrTag}`, field, '--prefer-online', '--loglevel=silent');
  if (!answer.error) return [answer.value].flat().find((one) => typeof one === 'string');
  if (answer.error.code === 'E404') return undefined;
  throw new Error(`The registry could not be read: ${answer.error.summary}`);
}

/** Sorts as semantic versions do, with a prerelease before its release. */
function isOlder(version: string, other: string): boolean {
  const key = (one: string): string => (one.includes('-') ? one.replace('-', ' 0 ') : `${one} 1`);
  return key(version).localeCompare(key(other), 'en', { numeric: true }) < 0;
}

/** `latest` and `next` never move back. A version of an older line gets a tag of that line, such as `latest-1.2`. */
function distTagOf(npm: Npm, version: string): string {
  const tag = version.includes('-') ? 'next' : 'latest';
  const holders = [...new Set(['latest', tag])].map((one) => view(npm, one, 'version'));
  const isBehind = holders.some((holder) => holder !== undefined && isOlder(version, holder));
  return isBehind ? `${tag}-${version.split('.', 2).join('.')}` : tag;
}

/** Provenance must describe the released file, and writes the repository's name to a public log. */
function checkRelease(repository: string, tag: string, tarball: string, scratch: string): void {
  const gh = (...args: string[]): string => execFileSync('gh', args, { cwd: scratch, encoding: 'utf8' }).trim();
  if (gh('api', `repos/${repository}`, '--jq', '.private') !== 'false')
    throw new Error(`npm has no provenance for a private repository. Make ${repository} public, or unset NPM_PUBLISH.`);
  gh('release', 'download', tag, '--repo', repository, '--pattern', '*.tgz', '--output', 'released.tgz');
  if (!readFileSync(join(scratch, 'released.tgz')).equals(readFileSync(tarball)))
    throw new Error(
      `This build differs from the tarball of the release ${tag}. To publish to npm, make a new release.`,
    );
}

/** Returns what to tell the maintainer. */
function publish(tag: string | undefined, scratch: string): string {
  const { GH_REPO: repository, NPM_PUBLISH: mode = '' } = process.env;
  const command = commands.get(mode);
  if (!tag || !repository) throw new Error('Pass the tag, such as v1.2.3, and set GH_REPO to <owner>/<name>.');
  if (!command) throw new Error(`NPM_PUBLISH is "${mode}". Set it to stage or direct.`);
  const version = tag.replace(/^v/, '');
  const id = `${name}@${version}`;
  const tarball = resolve('dist.release', `${name}-${version}.tgz`);
  const bytes = readFileSync(tarball);
  checkRelease(repository, tag, tarball, scratch);

  const npm = npmIn(scratch);
  function isPublished(): boolean {
    const integrity = view(npm, version, 'dist.integrity');
    if (integrity === undefined || integrity === `sha512-${hash('sha512', bytes, 'base64')}`) return Boolean(integrity);
    throw new Error(`npm has ${id} with other contents. Check that the package is yours, and release a new version.`);
  }
  if (isPublished()) return `${id} is already on npm. Nothing was changed.`;

  const { error } = npm(...command, tarball, '--provenance', '--access=public', `--tag=${distTagOf(npm, version)}`);
  const approve = `Approve it under Staged Packages on npmjs.com, if its shasum there is ${hash('sha1', bytes)}.`;
  if (!error) return mode === 'stage' ? `::notice::Staged ${id}. ${approve}` : `Published ${id}.`;
  // The answer may have been lost.
  if (isPublished()) return `Published ${id}.`;
  if (error.code !== 'E409')
    throw new Error(`${id} was not published: ${error.summary}\nSee "Publish to npm" in CONTRIBUTING.md.`);
  // A job's identity may not list staged versions, so only the maintainer can compare them.
  const held = `npm already holds ${id}, but does not serve it yet.`;
  if (mode === 'stage') return `::warning::${held} ${approve}`;
  throw new Error(`${held} Approve it if it is staged, or wait. Then run this again.`);
}

const scratch = mkdtempSync(join(tmpdir(), 'lockkeeper-npm-'));
try {
  console.log(publish(process.argv[2], scratch));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
