import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { usageError } from '../../../../shared/errors/error.ts';
import { isLoopback } from '../../../../shared/platform/github/client/urls.ts';
import type { Context } from '../../model/context.ts';
import { setupFailed, waitFor } from '../session/session.ts';

const START_SECONDS = 120;

export async function freeLoopbackUrl(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return `http://127.0.0.1:${port}`;
}

/** Calls `use` with the MiniStack that runs at `AWS_ENDPOINT_URL`, or else with a temporary one. */
export async function withMinistack<T>(context: Context, use: (endpoint: string) => Promise<T>): Promise<T> {
  const url = URL.parse(context.environment['AWS_ENDPOINT_URL'] || (await freeLoopbackUrl()));
  if (!url?.port || !isLoopback(url))
    throw usageError(
      'With --sim, AWS_ENDPOINT_URL must name a port on this machine.',
      'Unset it to use a temporary MiniStack.',
    );
  if (await isHealthy(url)) return use(url.origin);
  context.reporter.note(`Starting a temporary MiniStack at ${url.origin}.`);
  const ministack = startMinistack(url.port, context.environment);
  // A second Ctrl-C exits without running `finally`.
  process.once('exit', ministack.stop);
  try {
    await waitFor(context, 'MiniStack to start', START_SECONDS, async () => {
      if (ministack.failure)
        throw setupFailed(
          `MiniStack did not start: ${ministack.failure}`,
          'Run `pip install ministack==1.6.4` and check that `ministack` is on the PATH.',
        );
      return (await isHealthy(url)) || undefined;
    });
    return await use(url.origin);
  } finally {
    process.off('exit', ministack.stop);
    ministack.stop();
  }
}

const isHealthy = ({ origin }: URL): Promise<boolean> =>
  fetch(`${origin}/_ministack/health`, { signal: AbortSignal.timeout(10_000) }).then(
    ({ ok }) => ok,
    () => false,
  );

interface Ministack {
  failure?: string;
  readonly stop: () => void;
}

/** MiniStack gets none of the caller's variables, and runs the functions on the same Node.js as the CLI. */
function startMinistack(port: string, { PATH, HOME }: Context['environment']): Ministack {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-ministack-'));
  const network = {
    BIND_HOST: '127.0.0.1',
    MINISTACK_HOST: '127.0.0.1',
    GATEWAY_PORT: port,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  // These two listeners ignore BIND_HOST and would accept connections on every interface.
  const listeners = { SFTP_ENABLED: '0', IOT_MTLS_ENABLED: '0' };
  const env = {
    ...network,
    ...listeners,
    HOME,
    TMPDIR: folder,
    LAMBDA_EXECUTOR: 'local',
    PATH: [dirname(process.execPath), PATH].join(delimiter),
  };
  // Its own process group, so that the function workers stop with it.
  const child = spawn('ministack', { cwd: folder, env, detached: true, stdio: 'ignore' });
  const ministack: Ministack = {
    stop() {
      if (child.pid && !ministack.failure) process.kill(-child.pid, 'SIGKILL');
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    },
  };
  child.on('error', ({ code, message }: NodeJS.ErrnoException) =>
    Object.assign(ministack, { failure: code === 'ENOENT' ? 'the command was not found.' : message }),
  );
  child.on('exit', (code, signal) => Object.assign(ministack, { failure: `it exited with ${code ?? signal}` }));
  return ministack;
}
