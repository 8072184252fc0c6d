/** A user's shell with a pinned npm and `gh`, and with none of this machine's settings. */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { pinnedGh } from '../../test/support/github-settings.ts';
import { scratchFolder } from '../../test/support/tools/git/repository.ts';

export type NpmMajor = 10 | 12;

/** The copy that `.ci/tools` installs. */
export const pinnedNpm = (major: NpmMajor): string =>
  resolve(process.env['PROVIDER_MIRROR'] ?? 'tools/plugins', `../npm-${major}/bin/npm`);

export interface Shell {
  readonly home: string;
  /** npm's global prefix. */
  readonly prefix: string;
  /** Runs a Bash script, and returns its stdout. @throws Error with its output if a command fails. */
  run(script: string, cwd: string, variables?: NodeJS.ProcessEnv): Promise<string>;
}

/** @param registry a server on loopback. It is also the proxy for every other host, and forwards nothing. */
export function openShell(major: NpmMajor, registry: string, settings: NodeJS.ProcessEnv = {}): Shell {
  const home = scratchFolder();
  const prefix = join(home, 'global');
  const bin = join(home, 'bin');
  for (const folder of [bin, join(prefix, 'lib')]) mkdirSync(folder, { recursive: true });
  symlinkSync(pinnedGh, join(bin, 'gh'));
  symlinkSync(process.execPath, join(bin, 'node'));
  const env = {
    PATH: [join(prefix, 'bin'), bin, dirname(pinnedNpm(major)), '/usr/bin', '/bin'].join(delimiter),
    HOME: home,
    TMPDIR: home,
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    ...{ http_proxy: registry, https_proxy: registry, no_proxy: 'localhost,127.0.0.1' },
    ...{ GH_NO_UPDATE_NOTIFIER: '1', GH_TELEMETRY: 'false', DO_NOT_TRACK: '1' },
    npm_config_registry: registry,
    npm_config_prefix: prefix,
    npm_config_audit: 'false',
    npm_config_fetch_retries: '0',
    npm_config_update_notifier: 'false',
    ...settings,
  };
  async function run(script: string, cwd: string, variables?: NodeJS.ProcessEnv): Promise<string> {
    return (await promisify(execFile)('bash', ['-ec', script], { cwd, env: { ...env, ...variables } })).stdout;
  }
  return { home, prefix, run };
}
