/** With `-no-versioning`, goose applies a whole folder on every run, so its files have no history. */

import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { captured, foldersAt } from './imports.ts';
import { followAll } from './references.ts';

/** Leaves out a folder that another call migrates as usual. */
export function unversionedFolders(tree: SourceTree, root: string, run: CommandLine['run']): string[] {
  const references = followAll(tree, [{ is: 'command', folder: root, text: [run].flat().join(' ') }], {
    is: 'scripts',
  });
  const calls = (references ?? []).flatMap((one) =>
    (one.is === 'command' ? one.text.split(/[\n;&|]/) : []).map((call) => ({
      isVersioned: !/-no-versioning\b(?!=false)/.test(call),
      folders: foldersAt(tree, [one.folder], captured(call, /\s--?dir[ =]+["']?([\w./-]+)/g)),
    })),
  );
  const versioned = calls.flatMap(({ isVersioned, folders }) => (isVersioned ? folders : []));
  return calls.flatMap(({ folders }) => folders).filter((folder) => !versioned.includes(folder));
}
