/** Which providers a root loads. They decide how much memory its jobs need. */
import { posix } from 'node:path';
import { sha256 } from '../../../json/sha256.ts';
import type { StackPrograms } from '../../../model/run/lines/stack-job.ts';
import { namesIn, resolvePath, type SourceTree } from '../../checkout/tree.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { type Block, blocksOf, constantOf } from '../../hcl/syntax.ts';
import { isConfigurationFile } from './declarations.ts';

interface Module {
  /** Providers, with each configuration that has a process of its own, and remote modules. */
  readonly loads: readonly string[];
  readonly localModules: readonly string[];
  /** It runs programs of its own choice, or cannot be parsed. */
  readonly isOpen: boolean;
}

/** Roots share modules, which are parsed once. */
const parsed = new WeakMap<SourceTree, Map<string, Module>>();

export function programsOf(tree: SourceTree, root: string): StackPrograms {
  const known = parsed.get(tree) ?? new Map<string, Module>();
  parsed.set(tree, known);
  const folders = new Set([root]);
  const modules: Module[] = [];
  for (const folder of folders) {
    const module = known.get(folder) ?? readModule(tree, folder);
    known.set(folder, module);
    modules.push(module);
    for (const called of module.localModules) folders.add(called);
  }
  const loads = [...new Set(modules.flatMap((module) => module.loads))].sort();
  if (modules.some(({ isOpen }) => isOpen)) return { weight: loads.length > 0 ? 'heavy' : 'medium' };
  return { weight: loads.length > 0 ? 'heavy' : 'tiny', digest: sha256(loads.join('\n')) };
}

function readModule(tree: SourceTree, folder: string): Module {
  const files = namesIn(tree, folder, /./)
    .filter(isConfigurationFile)
    .map((name) => {
      const body = tree.files.get(resolvePath(tree, folder, name) ?? '')?.body;
      return parseHcl(name, new TextDecoder().decode(body));
    });
  const blocks = files.flatMap((file) => file.blocks).flatMap((block) => [block, ...blocksOf(block, 'data')]);
  const sources = blocks
    .filter(({ header }) => header[0] === 'module')
    .map(({ attributes }) => constantOf(attributes.get('source')) ?? 'computed');
  const isLocal = (source: string): boolean => /^\.\.?\//.test(source);
  const loads = [...blocks.flatMap(providersOf), ...sources.filter((source) => !isLocal(source))];
  return {
    // Without a file, the root is generated or comes from elsewhere.
    loads: files.length === 0 ? ['unknown'] : loads.filter((name) => name !== 'terraform'),
    localModules: sources
      .filter(isLocal)
      .map((source) => resolvePath(tree, folder, source) ?? posix.join(folder, source)),
    isOpen:
      files.length === 0 ||
      files.some(({ errorLine }) => errorLine !== undefined) ||
      loads.includes('external') ||
      blocks.some((block) => blocksOf(block, 'provisioner').length > 0 || block.attributes.has('provisioner')),
  };
}

function providersOf(block: Block): string[] {
  const [type, name = ''] = block.header;
  if (type === 'resource' || type === 'data' || type === 'ephemeral') return name.split('_', 1);
  if (type === 'provider') return [[name, constantOf(block.attributes.get('alias')) ?? []].flat().join('.')];
  return blocksOf(block, 'required_providers').flatMap(({ attributes }) => [...attributes.keys()]);
}
