/** Follows a configuration's calls of local modules, with the values that each call passes. */
import { posix } from 'node:path';
import { localSourcePath } from '../../../../shared/iac/checkout/mentions.ts';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import { type Body, blocksOf, constantOf, mergeBodies } from '../../../../shared/iac/hcl/syntax.ts';
import { isConfigurationFile } from '../../../../shared/iac/terraform/declarations.ts';
import type { RepositoryFiles } from '../repository/repository-files.ts';
import { attributesOf, defaultsOf, lastOf, type Scope, withLocals } from './hcl-values.ts';

export interface ModuleCall {
  /** Such as `module.net.module.lookup.`, or empty for the root. */
  readonly prefix: string;
  readonly folder: string;
  readonly body: Body;
  readonly scope: Scope;
}

/** Many roots call the same modules. */
const parsed = new WeakMap<RepositoryFiles, Map<string, Body>>();

export function moduleBody(files: RepositoryFiles, folder: string): Body {
  const bodies = parsed.get(files) ?? new Map<string, Body>();
  const parse = (name: string): Body => parseHcl(name, files.read(folder, name) ?? '');
  const body = bodies.get(folder) ?? mergeBodies(files.namesIn(folder).filter(isConfigurationFile).map(parse));
  parsed.set(files, bodies.set(folder, body));
  return body;
}

/** Modules that call each other several times multiply. Beyond this many calls, each module is read once more, without its values. */
const maxCalls = 500;

/** The root, and each call of a local module below it. */
export function moduleCalls(files: RepositoryFiles, root: ModuleCall): ModuleCall[] {
  const calls = [root];
  const readWithoutValues = new Set<string>();
  for (const caller of calls)
    for (const block of blocksOf(caller.body, 'module')) {
      const source = constantOf(block.attributes.get('source'));
      if (!source?.startsWith('.')) continue;
      const folder = posix.join(caller.folder, localSourcePath(source), '.');
      const hasValues = calls.length < maxCalls;
      if (!hasValues && readWithoutValues.has(folder)) continue;
      if (!hasValues) readWithoutValues.add(folder);
      const body = moduleBody(files, folder);
      const own: Scope['names'] = (name) => {
        if (name === 'var')
          return hasValues ? lastOf([defaultsOf(body), attributesOf(block, caller.scope)]) : undefined;
        if (name === 'path') return (key) => (key === 'module' && posix.relative(root.folder, folder)) || '.';
        return name === 'terraform' ? root.scope.names(name) : undefined;
      };
      const prefix = `${caller.prefix}module.${block.header[1]}.`;
      calls.push({ prefix, folder, body, scope: withLocals(body, { names: own }) });
    }
  return calls;
}
