/** What a Terramate project adds to its roots: their order, watched files and generated code. */

import { posix } from 'node:path';
import { foldersUp } from '../../../checkout/tree.ts';
import { anyStack, type Dependency, type FoundStack, isBelow, type Repository } from '../../../definition/detection.ts';
import { parseHcl } from '../../../hcl/parse.ts';
import { type Body, blocksOf, mergeBodies } from '../../../hcl/syntax.ts';
import { isConfigurationFile } from '../../configuration/declarations.ts';
import { attributesOf, itemsOf, textOf } from '../../links/hcl-values.ts';

interface Declared {
  readonly path: string;
  list(name: 'after' | 'before' | 'tags' | 'watch'): string[];
}

export interface Terramate {
  /** The folder is a stack whose Terraform code exists only after `terramate generate`. */
  lacksCode(path: string): boolean;
  complete(stack: FoundStack): FoundStack;
}

const isTerramateFile = (name: string): boolean => /\.tm(?:\.hcl)?$/.test(name);
const fromRoot = (folder: string, path: string): string => posix.join(path.startsWith('/') ? '.' : folder, path, '.');

export function readTerramate(files: Repository): Terramate {
  const bodyOf = (folder: string): Body =>
    mergeBodies(
      (files.folders.get(folder) ?? [])
        .filter(isTerramateFile)
        .map((name) => parseHcl(name, files.read(folder, name) ?? '')),
    );
  const bodies = new Map([...files.folders.keys()].map((folder) => [folder, bodyOf(folder)]));
  const declared = [...bodies].flatMap(([path, body]) =>
    blocksOf(body, 'stack').map((block): Declared => {
      const given = attributesOf(block, { names: () => undefined });
      return { path, list: (name) => itemsOf(given(name)).flatMap((item) => textOf(item) ?? []) };
    }),
  );
  function lacksCode(path: string): boolean {
    if (!declared.some((other) => other.path === path)) return false;
    const committed = (files.folders.get(path) ?? []).filter((name) => !files.isIgnored(posix.join(path, name)));
    if (
      committed.some((name) => isConfigurationFile(name) && /TERRAMATE: GENERATED/.test(files.read(path, name) ?? ''))
    )
      return false;
    // An import can come from anywhere, so the blocks of any folder may apply.
    const above = foldersUp(path).flatMap((folder) => bodies.get(folder) ?? []);
    const inReach = mergeBodies(
      above.some((body) => blocksOf(body, 'import').length > 0) ? [...bodies.values()] : above,
    );
    const outputs = blocksOf(inReach, 'generate_hcl').map(({ header }) => header[1] ?? '');
    const isGroup =
      !committed.some(isConfigurationFile) &&
      declared.some((other) => other.path !== path && isBelow(other.path, path));
    return !isGroup && outputs.some((name) => isConfigurationFile(name) && !committed.includes(name));
  }
  function complete(stack: FoundStack): FoundStack {
    const { path } = stack.params;
    const own = declared.find((other) => other.path === path);
    if (own === undefined) return stack;
    const watches = own.list('watch').map((file) => posix.relative(`/${path}`, `/${fromRoot(path, file)}`));
    const ordered = { ...stack, dependencies: [...stack.dependencies, ...orderOf(own, declared)] };
    if (!lacksCode(path)) return watches.length > 0 ? { ...ordered, watches } : ordered;
    const note = 'Its generated code is not committed. Commit it, or make `setup` install Terramate, which jobs lack.';
    return {
      ...ordered,
      params: { ...stack.params, setup: 'terramate generate' },
      watches: 'everything',
      notes: [note],
    };
  }
  return { lacksCode, complete };
}

/** `after` and `before` name folders or tags. In a tag filter, `,` is "or" and `:` is "and". */
function selects(from: Declared, entry: string, other: Declared): boolean {
  if (!entry.startsWith('tag:')) return isBelow(other.path, fromRoot(from.path, entry));
  const filters = entry.slice('tag:'.length).split(',');
  return filters.some((filter) => filter.split(':').every((tag) => other.list('tags').includes(tag)));
}

/** Parents run first. A tag often selects the same stack of every environment, so each entry is one dependency. */
function orderOf(own: Declared, all: readonly Declared[]): Dependency[] {
  const others = all.filter((other) => other !== own);
  const groups = [
    others.filter((other) => isBelow(own.path, other.path)),
    others.filter((other) => other.list('before').some((entry) => selects(other, entry, own))),
    ...own.list('after').map((entry) => others.filter((other) => selects(own, entry, other))),
  ];
  return groups.map((group) => ({
    label: 'a Terramate stack',
    key: anyStack,
    select: (stacks) => stacks.filter(({ params }) => group.some(({ path }) => path === params.path)),
    declared: true,
    optional: true,
  }));
}
