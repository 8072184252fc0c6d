/** The stacks of a CDK for Terraform app, whose roots exist only after `cdktf synth`. */

import { posix } from 'node:path';
import { z } from 'zod';
import { tryParseJson } from '../../../../json/json-value.ts';
import { foldersUp } from '../../../checkout/tree.ts';
import type { DetectionContext, FoundStack, Repository } from '../../../definition/detection.ts';
import { unknownState } from '../../links/remote-states.ts';

const appSchema = z.object({ output: z.string().default('cdktf.out') });
const manifestSchema = z.object({
  stacks: z.record(z.string(), z.object({ dependencies: z.array(z.string()).default([]) })),
});

/** A construct that is created directly in the app, as in `new Network(app, "network")`. */
const construction = /\b[A-Z]\w*\(\s*app\s*,\s*["']([\w-]+)["']/g;

/** The folder that the app in `path` writes to. */
export const outputOf = ({ read }: Repository, path: string): string =>
  posix.join(path, appSchema.safeParse(tryParseJson(read(path, 'cdktf.json') ?? '')).data?.output ?? 'cdktf.out', '.');

/** Names and order come from the manifest of an earlier synth. Without one, names come from the app's code. */
export function cdktfStacks(files: Repository, path: string, context: DetectionContext): FoundStack[] {
  const output = outputOf(files, path);
  const manifest = manifestSchema.safeParse(tryParseJson(files.read(output, 'manifest.json') ?? '')).data?.stacks;
  const names = manifest ? Object.keys(manifest) : namesInCode(files, path);
  const folderOf = (name: string): string => posix.join(output, 'stacks', name);
  const isCommitted = files.folders.has(posix.join(output, 'stacks'));
  const { setup, notes } = setupOf(files, path, output, context);
  const synth = `Run \`cdktf synth\` beside ${posix.join(path, 'cdktf.json')}`;
  const unsure = `Its name was not found. ${synth}, and give each folder in ${output}/stacks a line.`;
  const unordered = `${synth}, and copy its \`dependencies\` from ${output}/manifest.json to \`depends_on\`.`;
  const hint = names.length === 0 ? [unsure] : names.length > 1 && !manifest ? [unordered] : [];
  return (names.length > 0 ? names : ['fill-in-the-stack']).map((name) => ({
    name: posix.join(path, name),
    adapter: 'terraform',
    params: { path: folderOf(name), ...(!isCommitted && { setup }) },
    ...(!isCommitted && { watches: 'everything' as const }),
    keys: [`folder:${folderOf(name)}`, unknownState],
    dependencies: (manifest?.[name]?.dependencies ?? []).map((other) => ({
      label: other,
      key: `folder:${folderOf(other)}`,
    })),
    notes: [...hint, ...(isCommitted ? [] : notes)],
  }));
}

function namesInCode({ folders, read }: Repository, path: string): string[] {
  const sources = [path, posix.join(path, 'src'), posix.join(path, 'bin')].flatMap((folder) =>
    (folders.get(folder) ?? [])
      .filter((name) => /(?<![._](?:test|d)|-test)\.(?:ts|js|py|go|cs|java)$/.test(name))
      .map((name) => read(folder, name)?.replace(/^[ \t]*(?:#|\/\/).*/gm, '') ?? ''),
  );
  return [...new Set(sources.flatMap((code) => [...code.matchAll(construction)].map(([, name = '']) => name)))];
}

function setupOf(
  files: Repository,
  path: string,
  output: string,
  context: DetectionContext,
): { setup: string; notes: string[] } {
  const { install, start: cli } = context.nodeCommands(path, 'cdktf', 'cdktf-cli');
  const hasBindings = /"terraform(?:Providers|Modules)"\s*:\s*\[\s*[^\s\]]/.test(files.read(path, 'cdktf.json') ?? '');
  // `setup` starts in the nearest folder that the commit has.
  const start = foldersUp(output).find((folder) => files.folders.has(folder)) ?? path;
  const steps = [
    ...(start === path ? [] : [`cd ${posix.relative(`/${start}`, `/${path}`)}`]),
    ...(install ? [install.startsWith('cd ') ? `(${install})` : install] : []),
    ...(hasBindings ? [`${cli} get`] : []),
    `${cli} synth`,
  ];
  return { setup: steps.join(' && '), notes: install ? [] : ["Make `setup` install the app's dependencies first."] };
}
