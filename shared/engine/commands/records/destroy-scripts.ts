/** Reads the files that a `destroy` command names, from the checkout that was kept for it. */

import { posix } from 'node:path';
import { openCheckout } from '../../../iac/checkout/checkout.ts';
import { resolvePath, type SourceTree, sourceTree } from '../../../iac/checkout/tree.ts';
import type { EncryptedArtifact } from '../../../model/iac/encrypted-artifact.ts';
import type { DestroyCommand, Teardown } from '../../../model/ledger/command-entry.ts';
import { type CheckoutPorts, readKeptCheckout } from './kept-checkout.ts';

/** The text of each file, by the word that names it. */
export type Scripts = ReadonlyMap<string, string>;
export type ScriptReader = (recorded: Teardown) => Promise<Scripts>;

const [maxScripts, maxScriptBytes] = [20, 64 * 1024];

export const textOf = ({ text }: Pick<DestroyCommand, 'text'>): string => [text].flat().join(' ');

/** Finds none if the checkout is gone. Keeps one checkout open, since a function's memory is limited. */
export function scriptReader(ports: CheckoutPorts): ScriptReader {
  let open: { readonly object: string; readonly tree: SourceTree | undefined } | undefined;
  return async ({ checkout, destroy }) => {
    if (!checkout) return new Map();
    if (open?.object !== checkout.object) open = { object: checkout.object, tree: await readTree(ports, checkout) };
    return open.tree ? scriptsIn(open.tree, destroy) : new Map();
  };
}

async function readTree(ports: CheckoutPorts, checkout: EncryptedArtifact): Promise<SourceTree | undefined> {
  const archive = await readKeptCheckout(ports, checkout);
  return archive && sourceTree(openCheckout(archive));
}

/** Follows the files that a script names in turn, from the command's folder or its own. */
export function scriptsIn(tree: SourceTree, destroy: Pick<DestroyCommand, 'path' | 'text'>): Scripts {
  const scripts = new Map<string, string>();
  const queue = [{ folder: destroy.path, text: textOf(destroy) }];
  for (const { folder, text } of queue)
    for (const word of new Set(text.match(/[\w./-]+/g))) {
      const [file] = [destroy.path, folder].flatMap(
        (from) => tree.files.get(resolvePath(tree, from, word) ?? '') ?? [],
      );
      if (!file || scripts.has(word) || scripts.size >= maxScripts) continue;
      const isText = file.body.length <= maxScriptBytes && !file.body.includes(0);
      const body = isText ? Buffer.from(file.body).toString() : '';
      scripts.set(word, body);
      queue.push({ folder: posix.dirname(file.path), text: body });
    }
  return scripts;
}
