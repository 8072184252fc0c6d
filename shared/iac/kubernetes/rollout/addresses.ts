import { compareTexts } from '../../../text/compare.ts';
import { groupKindOf, type KubeObject, listAt, numberAt, textAt } from '../object.ts';

export const hasAddress = (object: KubeObject): boolean =>
  ['Service', 'Ingress.networking.k8s.io'].includes(groupKindOf(object));

/** The object that each output comes from. Of two with one name, that in the line's namespace counts. */
export function outputSources(objects: readonly KubeObject[], namespace: string): Map<string, KubeObject> {
  const order = (one: KubeObject): string =>
    [one.kind, one.metadata.namespace !== namespace, isHeadless(one), one.metadata.name].join(' ');
  const sorted = objects.filter(hasAddress).sort((one, other) => compareTexts(order(one), order(other)));
  const sources = new Map(sorted.toReversed().map((one) => [`${one.kind.toLowerCase()}.${one.metadata.name}`, one]));
  const [first] = sorted;
  return first === undefined ? sources : sources.set('address', first).set('url', first);
}

/** The outputs that these live objects have so far. */
export function addressOutputs(live: readonly KubeObject[], namespace: string): Record<string, string> {
  const entries = [...outputSources(live, namespace)].flatMap(([name, object]) => {
    const host = hostOf(object);
    return host === undefined ? [] : [[name, name === 'url' ? urlOf(object, host) : host] as const];
  });
  return Object.fromEntries(entries);
}

const isHeadless = (object: KubeObject): boolean => textAt(object, 'spec', 'clusterIP') === 'None';

function hostOf(object: KubeObject): string | undefined {
  const [first] = listAt(object, 'status', 'loadBalancer', 'ingress');
  const balancer = textAt(first, 'hostname') || textAt(first, 'ip');
  if (object.kind === 'Ingress') {
    const hosts = listAt(object, 'spec', 'rules').map((rule) => textAt(rule, 'host'));
    return hosts.find((host) => host && !host.startsWith('*')) ?? balancer;
  }
  const { name, namespace } = object.metadata;
  if (textAt(object, 'spec', 'type') === 'LoadBalancer') return balancer;
  // The name is known before the apply and survives a new cluster IP. It leaves out the cluster's domain, which varies.
  return textAt(object, 'spec', 'externalName') ?? `${name}.${namespace}.svc`;
}

function urlOf(object: KubeObject, host: string): string {
  const bracketed = host.includes(':') ? `[${host}]` : host;
  if (object.kind === 'Ingress') return `${hasTls(object, host) ? 'https' : 'http'}://${bracketed}`;
  const ports = listAt(object, 'spec', 'ports').map((one) => numberAt(one, 'port'));
  if (ports.includes(443)) return `https://${bracketed}`;
  return ports.length === 0 || ports.includes(80) ? `http://${bracketed}` : `http://${bracketed}:${ports[0]}`;
}

const hasTls = (ingress: KubeObject, host: string): boolean =>
  listAt(ingress, 'spec', 'tls')
    .map((entry) => listAt(entry, 'hosts'))
    .some((hosts) => hosts.length === 0 || hosts.includes(host) || hosts.includes(host.replace(/^[^.]+/, '*')));
