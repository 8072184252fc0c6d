/** A root whose state both Lockkeeper and a colleague's laptop can reach. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const resource = (name: string, input: string, more = ''): string =>
  `resource "terraform_data" "${name}" {\n  input = ${input}\n  ${more}\n}\n`;

export function sharedRoot(folder: string, engine: string) {
  const [state, laptop] = [join(folder, 'state'), join(folder, 'laptop')];
  const backend = `terraform {\n  backend "local" { path = "${state}" }\n}\n`;
  const env = { PATH: process.env['PATH'], HOME: folder, CHECKPOINT_DISABLE: '1' };
  const tool = (...args: string[]) => promisify(execFile)(engine, args, { cwd: laptop, env });
  mkdirSync(laptop);
  return {
    backend,
    /** Runs the tool outside Lockkeeper, by default to apply this code. */
    async colleague(code: string, ...args: string[]) {
      writeFileSync(join(laptop, 'main.tf'), backend + code);
      await tool('init');
      await tool(...(args.length > 0 ? args : ['apply', '-auto-approve']));
    },
    /** The `input` of each resource in the state. */
    inputs: () =>
      Object.fromEntries(
        JSON.parse(readFileSync(state, 'utf8')).resources.flatMap(({ name, mode, instances }: StoredResource) =>
          mode === 'managed' ? instances.map(({ attributes }) => [name, attributes.input?.value]) : [],
        ),
      ),
  };
}

interface StoredResource {
  name: string;
  mode: string;
  instances: { attributes: { input?: { value: unknown } } }[];
}
