import { execFile } from 'node:child_process';
import { withoutCredentials } from '../../../../shared/redact/credentials.ts';
import type { Context } from '../../model/context.ts';

/** Credentials that `gh` may need. */
const keptCredentials = /^(GH_\w+|GITHUB_(ENTERPRISE_)?TOKEN|(https?|all)_proxy)$/i;

/** GH_FORCE_TTY and CLICOLOR_FORCE would color the JSON, even with NO_COLOR. GH_REPO would select another repository. */
const settings = {
  GH_PROMPT_DISABLED: '1',
  GH_NO_UPDATE_NOTIFIER: '1',
  GH_FORCE_TTY: undefined,
  CLICOLOR_FORCE: undefined,
  GH_REPO: undefined,
};

interface GhOptions {
  readonly cwd?: string;
  readonly environment: Context['environment'];
  /** In ms. */
  readonly timeout: number;
  /** Written to the command’s stdin. */
  readonly input?: string;
}

export interface GhResult {
  readonly ok: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/** Returns what GitHub's CLI prints. Undefined if it is not on the `PATH`, is signed out, fails or times out. */
export async function runGh(args: readonly string[], options: GhOptions): Promise<string | undefined> {
  const { ok, stdout } = await ghResult(args, options);
  return ok ? stdout : undefined;
}

export async function ghResult(
  args: readonly string[],
  { environment, input, ...limits }: GhOptions,
): Promise<GhResult> {
  const env: NodeJS.ProcessEnv = { ...withoutCredentials(environment, keptCredentials), ...settings };
  // Without a PATH, Node.js would look for gh in the system's default folders.
  if (!env['PATH'] && !env['Path']) return { ok: false, stdout: '', stderr: '' };
  return new Promise((resolve) => {
    const options = { ...limits, env, killSignal: 'SIGKILL' } as const;
    const { stdin } = execFile('gh', args, options, (error, stdout, stderr) => resolve({ ok: !error, stdout, stderr }));
    // gh may exit without reading its input, which fails the write.
    stdin?.on('error', () => undefined).end(input);
  });
}
