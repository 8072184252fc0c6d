import { type AttributePath, valueAt } from '../../json/attribute-path.ts';
import { isList, isMap, type Json, type JsonMap } from '../../json/json-value.ts';
import { exactJson } from '../values/output-value.ts';

/** What identifies an object. `namespace` is absent for a cluster-scoped one. */
export interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** A declared or live Kubernetes object, unmasked. */
export type KubeObject = JsonMap & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonMap & {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
};

type Typed = Pick<ObjectRef, 'apiVersion' | 'kind'>;

/** The API group, which is empty for the core group. */
export const groupOf = ({ apiVersion }: Pick<ObjectRef, 'apiVersion'>): string =>
  apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));

/** `Service` or `Deployment.apps`. */
export const groupKindOf = (object: Typed): string =>
  groupOf(object) === '' ? object.kind : `${object.kind}.${groupOf(object)}`;

/** `Deployment.apps/shop/web`, or `Namespace/shop`. Without the version, because every version is the same object. */
export const addressOf = (object: ObjectRef): string =>
  [groupKindOf(object), object.metadata.namespace, object.metadata.name].filter(Boolean).join('/');

export const refOf = ({ apiVersion, kind, metadata: { name, namespace } }: ObjectRef): KubeObject => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
});

export const byAddress = <T extends ObjectRef>(objects: readonly T[]): Map<string, T> =>
  new Map(objects.map((object) => [addressOf(object), object]));

export const isSecret = (object: Typed): boolean => groupKindOf(object) === 'Secret';

export const isCrd = (object: Typed): boolean =>
  groupKindOf(object) === 'CustomResourceDefinition.apiextensions.k8s.io';

/** The kind that a CRD defines, in the form of `groupKindOf`. */
export const definedKindOf = (crd: KubeObject): string =>
  `${textAt(crd, 'spec', 'names', 'kind')}.${textAt(crd, 'spec', 'group')}`;

export function textAt(value: Json | undefined, ...path: AttributePath): string | undefined {
  const found = valueAt(value, path);
  return typeof found === 'string' ? found : undefined;
}

export function listAt(value: Json | undefined, ...path: AttributePath): readonly Json[] {
  const found = valueAt(value, path);
  return isList(found) ? found : [];
}

export function mapAt(value: Json | undefined, ...path: AttributePath): JsonMap {
  const found = valueAt(value, path);
  return isMap(found) ? found : {};
}

export const withoutKeys = (map: JsonMap, ...keys: readonly string[]): JsonMap =>
  Object.fromEntries(Object.entries(map).filter(([key]) => !keys.includes(key)));

/** One line of JSON per object, which `kubectl -f -` and `parseObjects` read. Large integers keep their digits. */
export const serializeObjects = (objects: readonly ObjectRef[]): string =>
  objects.map((object) => `${exactJson(object)}\n`).join('');

export const namespaceRef = (name: string): KubeObject => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

/** A custom resource can hold anything, so a value of another type counts as absent. */
export function numberAt(value: Json | undefined, ...path: AttributePath): number | undefined {
  const found = valueAt(value, path);
  return typeof found === 'number' ? found : undefined;
}
