/** `npm run release -- v<version>`: builds the files of a release into `dist.release`, and tries them. publish.sh publishes them. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSync } from 'tar';
import manifest from '../../package.json' with { type: 'json' };
import { sha256 } from '../../shared/json/sha256.ts';
import { assembleAction } from './prebuilt-action.ts';
import { smokeTestAction, smokeTestPackage } from './smoke-test.ts';

const root = join(import.meta.dirname, '..', '..');
const { version } = manifest;

/** Writes the same bytes for the same build, whenever and by whom it is packed. */
export function packAction(dist: string, archive: string): void {
  inScratchFolder((cwd) => {
    assembleAction(dist, cwd);
    const paths = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).sort();
    const sameBytes = { portable: true, mtime: new Date('2000-01-01T00:00:00Z'), noDirRecurse: true };
    createSync({ file: archive, cwd, gzip: true, ...sameBytes }, paths);
  });
}

/** Returns the checksums. It writes them last, so that publish.sh refuses a folder whose smoke tests failed. */
function buildRelease(output: string): string {
  const tarball = join(output, `lockkeeper-${version}.tgz`);
  const action = join(output, `lockkeeper-action-${version}.tar.gz`);
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output);
  execFileSync('npm', ['pack', '--loglevel=warn', '--pack-destination', output], { cwd: root, stdio: 'inherit' });
  copyFileSync(join(root, 'dist', 'sbom.cdx.json'), join(output, `lockkeeper-${version}.cdx.json`));
  packAction(join(root, 'dist'), action);
  inScratchFolder((scratch) => smokeTestPackage(tarball, scratch));
  inScratchFolder((scratch) => smokeTestAction(action, scratch));
  const rowOf = (name: string): string => `${sha256(readFileSync(join(output, name)))}  ${name}\n`;
  const checksums = readdirSync(output).sort().map(rowOf).join('');
  writeFileSync(join(output, 'SHA256SUMS'), checksums);
  return checksums;
}

function inScratchFolder(use: (folder: string) => void): void {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-release-'));
  try {
    use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) {
  const [tag = 'missing'] = process.argv.slice(2);
  if (tag === `v${version}`) console.log(`\ndist.release/SHA256SUMS:\n${buildRelease(join(root, 'dist.release'))}`);
  else {
    console.error(
      `The tag is ${tag}, but package.json has the version ${version}. Pass v${version}, or run \`npm version\`.`,
    );
    process.exitCode = 1;
  }
}
