/** An npm registry that serves the packages of this checkout's `node_modules`. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { createSync } from 'tar';
import manifest from '../../../package.json' with { type: 'json' };
import { root, textOf } from '../../../test/repository/docs/fences.ts';
import { writeFiles } from '../../../test/support/tools/git/repository.ts';

const lock: Record<string, object> = JSON.parse(textOf('package-lock.json')).packages;
const manifestIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

/** The packaged Node.js has 200 MB. Its stand-in has the same manifest, and a script that starts this Node.js. */
function packagedNode(scratch: string, name: string): string {
  const folder = join(scratch, name);
  const real = manifestIn(join(root, `node_modules/node-linux-${process.arch}`));
  writeFiles(folder, {
    'package.json': JSON.stringify({ ...real, name, cpu: name.split('-').at(-1) }),
    'bin/node': `#!/bin/sh\nexec '${process.execPath}' "$@"\n`,
  });
  return folder;
}

export function serveDependencies(scratch: string): RequestListener {
  const standIns = new Map(Object.keys(manifest.optionalDependencies).map((n) => [n, [packagedNode(scratch, n)]]));
  const foldersOf = (name: string): string[] =>
    standIns.get(name) ??
    Object.keys(lock)
      .filter((key) => key.endsWith(`node_modules/${name}`) && existsSync(join(root, key, 'package.json')))
      .map((key) => join(root, key));
  const tarballs = new Map<string, Buffer>();
  function pack(cwd: string): Buffer {
    const file = join(scratch, 'dependency.tar.gz');
    const paths = readdirSync(cwd).filter((name) => name !== 'node_modules');
    createSync({ file, cwd, prefix: 'package', gzip: { level: 1 } }, paths);
    return readFileSync(file);
  }

  return ({ url = '', headers }, response) => {
    const [name = '', version] = decodeURIComponent(url.slice(1))
      .replace(/\.tgz$/, '')
      .split('/-/');
    const folders = foldersOf(name);
    const folder = folders.find((one) => manifestIn(one).version === version);
    if (folder && !tarballs.has(folder)) tarballs.set(folder, pack(folder));
    if (folder) return void response.end(tarballs.get(folder));
    if (folders.length === 0) return void response.writeHead(404).end('{}');
    const versions = folders.map(manifestIn).map((one) => {
      const dist = { tarball: `http://${headers.host}/${name}/-/${one.version}.tgz` };
      return [one.version, { ...one, dist }];
    });
    response.end(JSON.stringify({ name, 'dist-tags': {}, versions: Object.fromEntries(versions) }));
  };
}
