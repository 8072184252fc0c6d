/** Resolves keys, merge keys and aliases in YAML maps. */
import { type Alias, isAlias, isMap, isScalar, isSeq, type Node, type Pair, type ParsedNode, type YAMLMap } from 'yaml';
import { MAX_DEPTH } from './depth.ts';

/** Maps each alias to the closest preceding anchor with its name. */
export type AliasTargets = ReadonlyMap<Alias, Node>;
export type YamlPair = Pair<Node | null, Node | null>;

export const pairsOf = (map: YAMLMap): readonly YamlPair[] => map.items as YamlPair[];
export const startOf = (node: Node): number => node.range?.[0] ?? 0;

/** Resolves all aliases in one pass. Also returns the first anchored node. */
export function aliasTargets(root: ParsedNode | null): {
  readonly targets: AliasTargets;
  readonly firstAnchored: Node | undefined;
} {
  const targets = new Map<Alias, Node>();
  const anchors = new Map<string, Node>();
  let firstAnchored: Node | undefined;
  const walk = (node: Node | null): void => {
    if (node === null) return;
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target !== undefined) targets.set(node, target);
      return;
    }
    if ('anchor' in node && typeof node.anchor === 'string') {
      anchors.set(node.anchor, node);
      firstAnchored ??= node;
    }
    if (isSeq(node)) for (const item of node.items) walk(item as Node | null);
    if (isMap(node)) {
      for (const { key, value } of pairsOf(node)) {
        walk(key);
        walk(value);
      }
    }
  };
  walk(root);
  return { targets, firstAnchored };
}

/** A plain `<<`: its value is merged into the map. In quotes it is an ordinary key. */
export const isMergeKey = (key: Node | null): boolean => isScalar(key) && typeof key.value === 'symbol';

/** Returns the key as typed, so `007` stays `007`. Undefined for an empty, map or list key. */
export function keyName(key: Node | null, targets: AliasTargets): string | undefined {
  const node = key !== null && isAlias(key) ? targets.get(key) : key;
  if (!isScalar(node) || typeof node.value === 'symbol' || (node.value === null && !/^null$/i.test(node.source ?? '')))
    return undefined;
  return node.source ?? String(node.value);
}

/** Returns a merge key's maps or map aliases, in order of precedence. Undefined if it refers to anything else. */
export function mergeSources(value: Node | null, targets: AliasTargets): readonly Node[] | undefined {
  const inside = resolveAlias(value, targets);
  const sources = isSeq(inside) ? (inside.items as Node[]) : value === null ? [] : [value];
  return sources.length > 0 && sources.every((source) => isMap(resolveAlias(source, targets))) ? sources : undefined;
}

export function resolveAlias(node: Node | null, targets: AliasTargets): Node | null {
  return node !== null && isAlias(node) ? (targets.get(node) ?? null) : node;
}

/** Finds a key in the map itself or, failing that, in the first merged map that has it. */
export type PairFinder = (map: YAMLMap, name: string) => YamlPair | undefined;

/** Indexes each map on first use, to avoid repeated linear searches of large maps. */
export function pairFinder(targets: AliasTargets): PairFinder {
  const indexes = new Map<YAMLMap, ReadonlyMap<string, YamlPair>>();
  const indexOf = (map: YAMLMap): ReadonlyMap<string, YamlPair> => {
    const known = indexes.get(map);
    if (known !== undefined) return known;
    const index = new Map<string, YamlPair>();
    for (const pair of pairsOf(map)) {
      const name = isMergeKey(pair.key) ? undefined : keyName(pair.key, targets);
      if (name !== undefined && !index.has(name)) index.set(name, pair);
    }
    indexes.set(map, index);
    return index;
  };
  const find = (map: YAMLMap, name: string, depth: number): YamlPair | undefined => {
    const own = indexOf(map).get(name);
    if (own !== undefined || depth > MAX_DEPTH) return own;
    for (const { value } of pairsOf(map).filter(({ key }) => isMergeKey(key))) {
      for (const source of mergeSources(value, targets) ?? []) {
        const inside = resolveAlias(source, targets);
        const found = isMap(inside) ? find(inside, name, depth + 1) : undefined;
        if (found !== undefined) return found;
      }
    }
    return undefined;
  };
  return (map, name) => find(map, name, 0);
}
