/**
 * `npm run test:deployed`: deploys the real template to a LocalStack-compatible endpoint, runs the demo against it and
 * removes it. Exits 0 on success or if the endpoint is absent and optional, 1 on failure and 2 for invalid arguments.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Endpoint, findEndpoint, needsOf } from './endpoint.ts';

const usage = `npm run test:deployed -- [--proof] [--keep]

  --proof   writes deploy-proof.md
  --keep    keeps the deployment
`;

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  const flags = read(args);
  if (!flags) {
    console.error(`USAGE\n\n${usage}`);
    return 2;
  }
  const endpoint = await findEndpoint(process.env);
  if (!endpoint) return missing();
  return play(endpoint, flags);
}

function missing(): number {
  const required = process.env['LOCKKEEPER_REQUIRE_ENDPOINT'] === '1';
  console.error(`${required ? 'FAILED' : 'Skipped'}. ${needsOf(process.env)}`);
  return required ? 1 : 0;
}

async function play(endpoint: Endpoint, flags: NonNullable<ReturnType<typeof read>>): Promise<number> {
  // Loaded late: the CDK and the SDK take seconds to import.
  const { run } = await import('./run.ts');
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-deployed-'));
  const ok = await run({ endpoint, folder, ...flags, print: (text) => void process.stdout.write(text) });
  if (ok) rmSync(folder, { recursive: true, force: true });
  else console.error(`CDK and function logs are in ${folder}`);
  return ok ? 0 : 1;
}

function read(args: readonly string[]): { proof: boolean; keep: boolean } | undefined {
  try {
    return parseArgs({
      args: [...args],
      options: { proof: { type: 'boolean', default: false }, keep: { type: 'boolean', default: false } },
    }).values;
  } catch {
    return undefined;
  }
}
