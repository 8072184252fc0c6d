import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';

/**
 * Serves `<folder>/terraform.tfstate` as Terraform's HTTP backend. A saved plan contains its backend's configuration, so the address comes
 * from a wrapper on the returned `PATH` instead. That lets a recorded plan apply on any machine.
 * @param first shell commands that the wrapper runs before Terraform.
 */
export async function startStateBackend(folder: string, first = ''): Promise<{ readonly PATH: string; stop(): void }> {
  const file = join(folder, 'terraform.tfstate');
  const server = createServer(async (request, response) => {
    if (request.method === 'POST') writeFileSync(file, await buffer(request));
    if (existsSync(file)) response.end(readFileSync(file));
    else response.writeHead(404).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/state`;
  const terraform = execFileSync('sh', ['-c', 'command -v terraform'], { encoding: 'utf8' }).trim();
  const bin = join(folder, 'bin');
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'terraform'), `#!/bin/sh\n${first}\nTF_HTTP_ADDRESS=${address} exec '${terraform}' "$@"\n`, {
    mode: 0o755,
  });
  return { PATH: `${bin}:${process.env['PATH']}`, stop: () => void server.close() };
}
