import { graphPositionOf } from './address.ts';
import { driftRecord } from './drift-record.ts';
import type { DriftFields, DriftRecord } from './record.ts';
import { urnNode } from './urn.ts';

/** The resource graph of a workspace member. */
export interface MemberGraph {
  /** Path segment between the member and its blocks, such as a root module's name. Omitted if there is none. */
  readonly root?: string;
  /** Whether the graph contains this block or resource. */
  has(node: string): boolean;
}

/** Accepts every node. Used when no graph is available. */
export const anyGraph: MemberGraph = { has: () => true };

/** Sets `node` and `instanceOf` on each record. `node` is null for resources outside the graph. */
export function mapDriftToGraph(records: Iterable<DriftRecord>, graph: MemberGraph): DriftRecord[] {
  return [...records].map((record) => {
    const { node: _, instanceOf: __, ...rest } = record;
    return driftRecord({ ...rest, ...nodeOf(record, graph) });
  });
}

/** Maps an address or URN to its graph node. */
export function nodeOf(
  { member, address }: Pick<DriftFields, 'member' | 'address'>,
  graph: MemberGraph,
): Pick<DriftFields, 'node' | 'instanceOf'> {
  if (address.startsWith('urn:')) {
    const node = urnNode(member, address);
    return { node: node !== undefined && graph.has(node) ? node : null };
  }
  const place = graphPositionOf(address);
  if (place === undefined) return { node: null };
  const under = (path: string): string => [member, ...(graph.root === undefined ? [] : [graph.root]), path].join('/');
  const block = under(place.instanceOf ?? place.node);
  if (!graph.has(block)) return { node: null };
  return place.instanceOf === undefined ? { node: block } : { node: under(place.node), instanceOf: block };
}
