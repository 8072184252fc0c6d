import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { zipSync } from 'fflate';
import { writeFiles } from '../../support/tools/git/repository.ts';

export interface MiniStack {
  readonly url: string;
  stop(): Promise<unknown>;
}

/** Starts a MiniStack on loopback with a bucket `states`. It also ends if this process dies. */
export async function startMiniStack(): Promise<MiniStack> {
  const child = spawn(
    join(import.meta.dirname, '../../ministack/ministack.sh'),
    ['sh', '-c', 'echo "$AWS_ENDPOINT_URL"; cat'],
    {
      stdio: ['pipe', 'pipe', 'inherit'],
    },
  );
  const ended = once(child, 'exit');
  for await (const url of createInterface(child.stdout)) {
    if (!url.startsWith('http://127.0.0.1:')) continue;
    await fetch(`${url}/states`, { method: 'PUT' });
    return { url, stop: () => Promise.all([child.stdin.end(), ended]) };
  }
  throw new Error('MiniStack did not start.');
}

/** Zips the `local` provider into a new mirror, as a registry serves it. Returns a lock file that knows this platform by the zip's hash only. */
export function zipProvider(mirror: string, to: string, tool: string): string {
  const provider = `${tool === 'tofu' ? 'registry.opentofu.org' : 'registry.terraform.io'}/hashicorp/local`;
  const [program = ''] = globSync('*/*/terraform-provider-*', { cwd: join(mirror, provider) });
  const [version, platform, name = ''] = program.split('/');
  const zip = Buffer.from(
    zipSync({ [name]: readFileSync(join(mirror, provider, program)) }, { level: 0, os: 3, attrs: 0o755 << 16 }),
  );
  writeFiles(join(to, provider), { [`terraform-provider-local_${version}_${platform}.zip`]: zip });
  const hashes = [
    `h1:${createHash('sha256').update('another platform').digest('base64')}`,
    `zh:${createHash('sha256').update(zip).digest('hex')}`,
  ];
  return `provider "${provider}" {\n  version = "${version}"\n  hashes = ${JSON.stringify(hashes)}\n}\n`;
}
