import { valueAt } from '../../json/attribute-path.ts';
import { isMap, type Json, memberOf } from '../../json/json-value.ts';
import { graphPositionOf } from '../format/address.ts';
import type { MemberGraph } from '../format/placement.ts';

/** The blocks that a plan's configuration declares, as nodes below the root: `module.app/aws_eip.pool`. */
export const declaredBlocks = (document: Json): ReadonlySet<string> => new Set(configuredBlocks(document).keys());

/** The configuration of each of those blocks. */
export function configuredBlocks(document: Json): ReadonlyMap<string, Json> {
  const blocks = new Map<string, Json>();
  const walk = (module: Json | undefined, above: readonly string[]): void => {
    if (!isMap(module)) return;
    const resources = memberOf(module, 'resources');
    for (const block of Array.isArray(resources) ? (resources as readonly Json[]) : []) {
      if (!isMap(block)) continue;
      const name = `${String(memberOf(block, 'type'))}.${String(memberOf(block, 'name'))}`;
      blocks.set([...above, memberOf(block, 'mode') === 'data' ? `data.${name}` : name].join('/'), block);
    }
    const calls = memberOf(module, 'module_calls');
    if (isMap(calls))
      for (const [name, call] of Object.entries(calls)) walk(valueAt(call, ['module']), [...above, `module.${name}`]);
  };
  walk(valueAt(document, ['configuration', 'root_module']), []);
  return blocks;
}

/** Whether the address belongs to one of these blocks. */
export const isDeclared = (blocks: ReadonlySet<string>, address: string): boolean => blocks.has(blockOf(address) ?? '');

/** The node of the block that declares an instance. */
export function blockOf(address: string): string | undefined {
  const place = graphPositionOf(address);
  return place?.instanceOf ?? place?.node;
}

/** Builds a root module's graph from a plan. Resources without a declaring block have no node. */
export function graphOfPlan(document: Json, member: string): MemberGraph {
  const blocks = declaredBlocks(document);
  const below = `${member}/${member}/`;
  return { root: member, has: (node) => node.startsWith(below) && blocks.has(node.slice(below.length)) };
}
