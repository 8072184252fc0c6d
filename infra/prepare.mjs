/**
 * The `prepare` script. npm packs a git dependency without running `prepack`, so this runs it. Every other `prepare` (`npm ci`, `npm link`
 * and `npx` in a checkout) does nothing: there the launcher builds on demand. Plain JavaScript, because it may run on the host's Node.js.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';

const { env } = process;
const isHere = (path) => path !== undefined && existsSync(path) && realpathSync(path) === realpathSync('.');

// npm passes --global on to the install in its temporary clone, which then gets no build tools and is linked in place of the package.
if (env._PACOTE_NO_PREPARE_ && (env.npm_config_global === 'true' || env.npm_config_location === 'global')) {
  console.error(
    'npm cannot build a git dependency during a global install. Run `npm pack --allow-git=all <git URL>`, then `npm install -g ./lockkeeper-*.tgz`.',
  );
  process.exit(1);
}

const packedForAnotherProject = isHere(env.npm_package_resolved) && !isHere(env.npm_config_local_prefix);
if (packedForAnotherProject && existsSync('infra/build.ts')) {
  // Not `npm run`, which would inherit options such as --workspace from the outer command.
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  process.exitCode = spawnSync(scripts.prepack, { shell: true, stdio: ['ignore', 2, 2] }).status ?? 1;
}
