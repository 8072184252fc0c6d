import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { onTestFinished } from 'vitest';
import { stackResult } from '../../../../shared/iac/jobs/outcome-codec.ts';
import type { CommandText } from '../../../../shared/model/iac/command-work.ts';
import { openJobFixture } from '../../job.fixture.ts';

/** Runs a command with the URLs of two servers, of which `connects_to` names GIVEN. Reports which ones got any bytes. */
export async function runWithServers(text: CommandText, variables: Record<string, string> = {}) {
  const reached = new Set<string>();
  async function listen(name: string): Promise<string> {
    const server = createServer((socket) =>
      socket.on('error', socket.destroy).on('data', (first) => {
        // The job itself reads the database too.
        if (!first.includes('application_name\0lockkeeper\0')) reached.add(name);
        socket.destroy();
      }),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return `postgresql://app:CANARY-password@127.0.0.1:${(server.address() as AddressInfo).port}/shop`;
  }
  const jobs = openJobFixture();
  const environment = { GIVEN: await listen('given'), OTHER: await listen('other'), ...variables };
  const work = {
    format: 1,
    tool: 'command',
    do: 'run',
    root: { path: '.' },
    source: await jobs.source({ 'own/sitecustomize.py': 'print("own customisation")' }),
    variables: {},
    secretVariables: [],
    environment: {},
    command: { text, environment },
    connectsTo: ['GIVEN'],
    outputs: {},
    mask: [],
    timeoutMs: 60_000,
  } as const;
  return { ...(await jobs.run(work, stackResult)), reached: [...reached] };
}
