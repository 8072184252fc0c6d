import { posix } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { orUndefined } from '../../../shared/errors/error.ts';
import { foldersUp, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { setupFolder } from '../../../shared/iac/usage/setup-folder.ts';
import { filesIn, type ManagerName, managers, type Pin } from '../toolchain/pins.ts';

/** What `pulumi install` can use for each runtime besides npm and pip, and the file that points to one of those. */
const runtimes: ReadonlyMap<string, { readonly choices: readonly ManagerName[]; readonly plain: string }> = new Map([
  ['nodejs', { choices: ['yarn', 'pnpm', 'bun'], plain: 'package-lock.json' }],
  ['python', { choices: ['uv', 'poetry'], plain: 'requirements.txt' }],
  ['bun', { choices: ['bun'], plain: '' }],
  ['go', { choices: ['go'], plain: '' }],
]);

/** The manager that the project file or the nearest lock file selects. Undefined for npm, pip and other languages. */
export function managerOfProject(tree: SourceTree, path: string): Pin | undefined {
  const folder = setupFolder(tree, path);
  const read = filesIn(tree, folder);
  const file = ['Pulumi.yaml', 'Pulumi.yml', 'Pulumi.json'].find(read) ?? '';
  const { runtime, chosen } = runtimeOf(read(file));
  const { choices = [], plain = '' } = runtimes.get(runtime) ?? {};
  const isLocked = (at: string, name: ManagerName): boolean =>
    managers[name].lockFiles.some((one) => tree.folders.get(at)?.has(one));
  const nearest = foldersUp(folder).find(
    (at) => tree.folders.get(at)?.has(plain) || choices.some((name) => isLocked(at, name)),
  );
  const name = choices.find((one) => (chosen ? one === chosen : one === runtime || isLocked(nearest ?? folder, one)));
  return name && { name, ...managers[name].release(read), file: posix.join(folder, file) };
}

const options = z.object({ packagemanager: z.string(), toolchain: z.string(), binary: z.string() }).partial();
const projectFile = z.object({
  runtime: z.union([z.string(), z.object({ name: z.string(), options: options.nullish() })]),
});

/** Pulumi reports a project file that is invalid. */
function runtimeOf(text: string): { runtime: string; chosen?: string | undefined } {
  const runtime = orUndefined(() => projectFile.parse(parse(text, { logLevel: 'error' })))?.runtime ?? '';
  if (typeof runtime === 'string') return { runtime };
  const { packagemanager, toolchain = packagemanager, binary } = runtime.options ?? {};
  // A compiled program needs no toolchain.
  return { runtime: binary ? '' : runtime.name, chosen: toolchain === 'auto' ? undefined : toolchain };
}
