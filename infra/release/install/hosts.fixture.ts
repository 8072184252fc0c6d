/** GitHub and npm's registry on loopback. `acme/lockkeeper` has one release, with the package of this checkout. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { extractSync } from 'tar';
import manifest from '../../../package.json' with { type: 'json' };
import { sha256 } from '../../../shared/json/sha256.ts';
import { root, textOf } from '../../../test/repository/docs/fences.ts';
import { issueCertificates } from '../../../test/support/network/certificates.ts';
import { packedTarball, tarballIn } from '../../../test/support/package.ts';
import { commitFiles, git, writeFiles } from '../../../test/support/tools/git/repository.ts';
import { assembleAction } from '../prebuilt-action.ts';
import { serveDependencies } from './registry.fixture.ts';

export interface Hosts {
  /** Stands for `https://github.com`. Its name differs from the registry's, because npm 12 allows any URL of that host. */
  readonly github: string;
  readonly registry: string;
  /** With these, gh, git and npm trust `github`, and gh is signed in to it. */
  readonly variables: NodeJS.ProcessEnv;
  /** The folder with the files of the release. */
  readonly release: string;
  /** A checkout of `sourceCommit`, without its packages. */
  readonly source: string;
  readonly sourceCommit: string;
  readonly actionCommit: string;
  close(): void;
}

const { version, devDependencies } = manifest;
export const tarballName: string = `lockkeeper-${version}.tgz`;
const assets = [tarballName, `lockkeeper-${version}.cdx.json`, `lockkeeper-action-${version}.tar.gz`, 'SHA256SUMS'];

export async function startHosts(scratch: string): Promise<Hosts> {
  const release = join(scratch, 'release');
  const source = join(scratch, 'source');
  const origin = join(scratch, 'acme/lockkeeper.git');
  const unpacked = await writeRelease(release, scratch);
  const sourceCommit = commitSource(source, unpacked);
  const action = join(scratch, 'action');
  assembleAction(join(unpacked, 'dist'), action);
  const actionCommit = commitFiles(action, {});
  git(scratch, 'clone', '--bare', source, origin);
  git(action, 'push', origin, `HEAD:refs/tags/action-v${version}`);
  // Writes the files from which git can clone over plain HTTP requests.
  git(origin, 'repack', '-ad', '--window=0');

  const certificates = issueCertificates('localhost');
  const authority = join(scratch, 'authority.pem');
  writeFiles(scratch, { 'authority.pem': certificates.root });
  const github = createTlsServer(certificates, serveGithub(scratch));
  const registry = createServer(serveDependencies(scratch));
  const host = `localhost:${await listen(github)}`;
  const trust = { SSL_CERT_FILE: authority, GIT_SSL_CAINFO: authority, NODE_EXTRA_CA_CERTS: authority };
  return {
    github: `https://${host}`,
    registry: `http://127.0.0.1:${await listen(registry)}`,
    variables: { ...trust, GH_HOST: host, GH_ENTERPRISE_TOKEN: 'made-up-gh-token' },
    ...{ release, source, sourceCommit, actionCommit },
    close() {
      for (const server of [github, registry]) server.close().closeAllConnections();
    },
  };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Returns the folder of the unpacked package. */
async function writeRelease(release: string, scratch: string): Promise<string> {
  if (!packedTarball) await promisify(execFile)('npm', ['pack', '--pack-destination', scratch], { cwd: root });
  const tarball = packedTarball ?? tarballIn(scratch);
  extractSync({ file: tarball, cwd: scratch });
  mkdirSync(release);
  const files = assets.slice(0, -1).map((name) => [name, name === tarballName ? readFileSync(tarball) : name] as const);
  const SHA256SUMS = files.map(([name, content]) => `${sha256(content)}  ${name}\n`).join('');
  writeFiles(release, { ...Object.fromEntries(files), SHA256SUMS });
  return join(scratch, 'package');
}

/**
 * The real scripts, launcher and run-time packages. The build only loads a development dependency and copies the packed CLI,
 * because the real one takes minutes to install and run. test/e2e/install.full.test.ts runs that one.
 */
function commitSource(source: string, unpacked: string): string {
  for (const file of manifest.files.filter((one) => one.endsWith('.mjs'))) cpSync(join(root, file), join(source, file));
  const few = { marked: devDependencies.marked, yaml: devDependencies.yaml };
  const { packages, ...lock } = JSON.parse(textOf('package-lock.json'));
  // The registry repacks its packages, which changes their digests.
  const locked = Object.entries<object>(packages).map(([key, entry]) => [key, { ...entry, integrity: undefined }]);
  return commitFiles(source, {
    '.gitignore': textOf('.gitignore'),
    '.npmrc': textOf('.npmrc'),
    'package.json': JSON.stringify({ ...manifest, peerDependencies: undefined, devDependencies: few }),
    'package-lock.json': JSON.stringify({ ...lock, packages: Object.fromEntries(locked) }),
    'infra/build.ts': `import 'marked';
      import { cpSync } from 'node:fs';
      cpSync(${JSON.stringify(join(unpacked, 'dist/cli'))}, 'dist/cli', { recursive: true });`,
  });
}

/** Like GitHub, it redirects each download. Any other path is a file below `scratch`. */
const serveGithub =
  (scratch: string): RequestListener =>
  ({ url = '', headers }, response) => {
    const { pathname, origin } = new URL(url, `https://${headers.host}`);
    const api = '/api/v3/repos/acme/lockkeeper/releases';
    if (pathname === `${api}/latest`) {
      const listed = assets.map((name, id) => ({ id, name, url: `${origin}${api}/assets/${id}` }));
      response.setHeader('content-type', 'application/json');
      return void response.end(JSON.stringify({ id: 1, tag_name: `v${version}`, assets: listed }));
    }
    const asset = assets.find((name, id) =>
      [`${api}/assets/${id}`, `/acme/lockkeeper/releases/download/v${version}/${name}`].includes(pathname),
    );
    if (asset) return void response.writeHead(302, { location: `${origin}/release/${asset}` }).end();
    const file = join(scratch, pathname);
    if (existsSync(file)) response.end(readFileSync(file));
    else response.writeHead(404).end();
  };
