/** Follows a configuration's calls of local modules, with the values that each call passes. */

import { posix } from 'node:path';
import type { CommittedFiles } from '../../definition/detection.ts';
import { localSourcePath } from '../../hcl/module-source.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { type Block, type Body, blocksOf, mergeBodies, outlineOf } from '../../hcl/syntax.ts';
import { isConfigurationFile, overridesLast } from '../configuration/declarations.ts';
import { attributesOf, defaultsOf, lastOf, type Scope, textOf, withLocals } from './hcl-values.ts';

export interface ModuleCall {
  /** Such as `module.net.module.lookup.`, or empty for the root. */
  readonly prefix: string;
  readonly folder: string;
  readonly body: Body;
  readonly scope: Scope;
  /** `maybe`: a `count` or `for_each` on the way is computed. `guess`: a source is, and could name this folder. */
  readonly certainty: 'sure' | 'maybe' | 'guess';
}

/** Many roots call the same modules. */
const parsed = new WeakMap<CommittedFiles, Map<string, Body>>();

export function moduleBody(files: CommittedFiles, folder: string): Body {
  const bodies = parsed.get(files) ?? new Map<string, Body>();
  const parse = (name: string): Body => parseHcl(name, files.read(folder, name) ?? '');
  const body =
    bodies.get(folder) ?? mergeBodies(files.namesIn(folder).filter(isConfigurationFile).sort(overridesLast).map(parse));
  parsed.set(files, bodies.set(folder, body));
  return body;
}

type Instance = Body & Pick<Block, 'header'> & Pick<ModuleCall, 'certainty'>;

/** A module's blocks of one kind, merged with those in its override files. Leaves out a block with `count = 0`. */
export function instancesIn(call: ModuleCall, ...kind: string[]): Instance[] {
  const named = Map.groupBy(blocksOf(call.body, ...kind), ({ header }) => header.join(' '));
  return [...named.values()].flatMap((blocks) => {
    const block = { ...mergeBodies(blocks), header: blocks[0]?.header ?? [] };
    const count = block.attributes.has('count') ? textOf(attributesOf(block, call.scope)('count')) : '1';
    const isSure = count !== undefined && !block.attributes.has('for_each');
    return count === '0'
      ? []
      : [{ ...block, certainty: call.certainty === 'sure' && !isSure ? 'maybe' : call.certainty }];
  });
}

/** The local folders that a block's `source` names, or could name if it is computed. */
export function sourcesOf(
  files: CommittedFiles,
  block: Pick<Body, 'attributes'>,
  scope: Scope,
  resolve: (path: string) => string,
): { readonly folders: readonly string[]; readonly isGuess: boolean } {
  const source = textOf(attributesOf(block, scope)('source'));
  if (source !== undefined || !block.attributes.has('source'))
    return { folders: source && /^[./]/.test(source) ? [resolve(localSourcePath(source))] : [], isGuess: false };
  const outline = localSourcePath(outlineOf(block.attributes.get('source'), () => '*') ?? '*');
  const name = /([^/*]*)[/.]*$/.exec(outline)?.[1]?.replace(/\.+$/, '') ?? '';
  const folders = /^[./*]/.test(outline)
    ? [...files.folders].flatMap(([folder, names]) =>
        folder.endsWith(name) && names.some(isConfigurationFile) ? [folder] : [],
      )
    : [];
  return { folders, isGuess: true };
}

/** Modules that call each other several times multiply. Beyond this many calls, each module is read once more, without its values. */
const maxCalls = 500;

/** The root, and each call of a local module below it. */
export function moduleCalls(files: CommittedFiles, root: ModuleCall): ModuleCall[] {
  const calls = [root];
  const readWithoutValues = new Set<string>();
  for (const caller of calls)
    for (const block of instancesIn(caller, 'module')) {
      const { folders, isGuess } = sourcesOf(files, block, caller.scope, (path) =>
        posix.join(caller.folder, path, '.'),
      );
      const certainty = isGuess ? 'guess' : block.certainty;
      for (const folder of folders) {
        const hasValues = calls.length < maxCalls && certainty !== 'guess';
        if (!hasValues && readWithoutValues.has(folder)) continue;
        if (!hasValues) readWithoutValues.add(folder);
        const body = moduleBody(files, folder);
        const variables = hasValues ? lastOf([defaultsOf(body), attributesOf(block, caller.scope)]) : undefined;
        const names: Scope['names'] = (name) => {
          if (name === 'var') return variables;
          if (name === 'path') return (key) => (key === 'module' && posix.relative(root.folder, folder)) || '.';
          return name === 'terraform' ? root.scope.names(name) : undefined;
        };
        const prefix = `${caller.prefix}module.${block.header[1]}.`;
        calls.push({ prefix, folder, body, scope: withLocals(body, { names }), certainty });
      }
    }
  return calls;
}
