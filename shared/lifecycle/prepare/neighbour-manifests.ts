import { orUndefined } from '../../errors/or-undefined.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { Neighbour } from '../../model/iac/cluster-work.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import type { LineSpec, StackSpec } from '../../model/run/run-line.ts';
import { resolveParams } from '../../plan/resolve.ts';
import type { Ports } from '../../runtime/ports.ts';

/** Keeps a line's item small. */
const mostNeighbours = 50;

/** For each manifests line, the run's others with the same `kubeconfig`, which its objects can move to. */
export function neighbourManifests(
  ports: Pick<Ports, 'registry'>,
  specs: readonly LineSpec[],
): (spec: LineSpec) => Pick<StackSpec, 'neighbours'> {
  const all = specs.flatMap((spec) => {
    const line = manifestsOf(ports, spec);
    return line ? [{ id: spec.id, line, cluster: canonicalJson(spec.params['kubeconfig'] ?? null) }] : [];
  });
  return ({ id }) => {
    const own = all.find((one) => one.id === id);
    const others = all.filter((one) => one !== own && one.cluster === own?.cluster).map(({ line }) => line);
    const distance = ({ namespace }: Neighbour): number => Number(namespace !== own?.line.namespace);
    const neighbours = others.sort((one, other) => distance(one) - distance(other)).slice(0, mostNeighbours);
    return neighbours.length > 0 ? { neighbours } : {};
  };
}

/** Undefined for any other line, and for one whose place depends on an output. */
function manifestsOf({ registry }: Pick<Ports, 'registry'>, { adapter, op, params }: LineSpec): Neighbour | undefined {
  const stack = stackOpOf(registry.find(adapter, op));
  if (!stack?.inCluster) return undefined;
  const place = Object.entries(params).filter(([name]) => ['path', 'name', 'namespace'].includes(name));
  if (place.some(([, value]) => typeof value !== 'string')) return undefined;
  const sources = { output: () => ({ value: undefined, sensitive: false }), secret: () => undefined };
  const { cluster } = orUndefined(() => stack.of(resolveParams(Object.fromEntries(place), sources))) ?? {};
  if (cluster?.manifests === undefined || !cluster.namespace) return undefined;
  return { namespace: cluster.namespace, name: cluster.name, manifests: cluster.manifests };
}
