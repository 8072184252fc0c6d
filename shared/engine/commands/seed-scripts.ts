import { orUndefined } from '../../errors/or-undefined.ts';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { scriptsIn, textOf } from './destroy-scripts.ts';

/** Covers the package scripts and files that `run` names, and those that they name in turn. */
export function digestScripts(tree: SourceTree, { path, run }: CommandLine): string {
  const called = packageScripts(tree, path, textOf({ text: run }));
  const scripts = scriptsIn(tree, { path, text: [run, called].flat().join(' ') });
  // A large file has no text in `scripts`.
  const files = [...scripts.keys()]
    .flatMap((word) => resolvePath(tree, path, word) ?? [])
    .filter((one) => tree.files.has(one));
  return sha256(JSON.stringify([called, [...scripts.values()], digestFiles(tree, files)])).slice(0, 16);
}

function packageScripts(tree: SourceTree, path: string, command: string): string[] {
  const body = tree.files.get(resolvePath(tree, path, 'package.json') ?? '')?.body ?? [];
  const manifest = orUndefined(() => JSON.parse(Buffer.from(body).toString()) as { scripts?: Record<string, unknown> });
  const texts = new Set([command]);
  for (const text of texts)
    for (const word of /\b(?:p?npm|yarn|bun)\b/.test(text) ? text.split(/[\s;&|"']+/) : []) {
      const script = manifest?.scripts?.[word];
      if (typeof script === 'string') texts.add(script);
    }
  return [...texts].slice(1);
}
