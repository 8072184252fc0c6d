import { ManifestError } from '../../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { helmName, helmNamespace } from '../../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, type KubeObject, serializeObjects } from '../../../../../shared/iac/kubernetes/object.ts';
import { parseObjects } from '../../../../../shared/iac/kubernetes/parse-objects.ts';
import type { Hook } from '../../../../../shared/model/iac/cluster-work.ts';
import { capitalize } from '../../../../../shared/text/quoted.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { jsonAsYaml } from '../client/inputs.ts';
import type { ReleaseRecord } from './revisions.ts';

/** One YAML document that a chart rendered. */
export interface Document {
  /** Its template, such as `shop/charts/cache/templates/service.yaml`. */
  readonly source: string;
  readonly text: string;
}

export interface Rendering {
  /** The manifest's documents and the hooks. */
  readonly documents: readonly Document[];
  /** The files of `crds/` folders. */
  readonly crds: readonly Document[];
  readonly notes: string;
  /** Helm could not render it as an apply will, so the apply renders the chart again. */
  readonly isProvisional?: true;
}

/**
 * Splits a release's manifest, or what `helm template` prints. Helm adds a line break to each document, and names its
 * file. It does not for the later documents of a file in `crds/`, or in a release that someone post-rendered.
 */
export function splitManifest(manifest: string): Document[] {
  let source = 'chart/templates/manifest.yaml';
  return manifest
    .split(/(?<=^|\n)---[ \t]*\r?\n/)
    .filter((part) => part !== '')
    .map((part) => {
      const [heading = '', named] = /^# Source: (.*)\n/.exec(part) ?? [];
      source = named ?? source;
      return { source, text: part.slice(heading.length).replace(/\n$/, '') };
    });
}

export const joinManifest = (documents: readonly Document[]): string =>
  documents.map(({ source, text }) => `---\n# Source: ${source}\n${text}\n`).join('');

/** Starts a document that was rewritten, and holds the object that the chart declared, for later plans to compare. */
const declaredHeading = '# Declared: ';

export const isRewritten = (text: string): boolean => text.startsWith(declaredHeading) || text.startsWith('{"');

/** A stored manifest's documents as the chart rendered them. */
export const declaredDocuments = (manifest: string): Document[] =>
  splitManifest(manifest).map(({ source, text }) => ({
    source,
    text: text.startsWith(declaredHeading) ? text.slice(declaredHeading.length).replace(/\n.*/s, '') : text,
  }));

export const renderingOf = ({ manifest, hooks, info }: ReleaseRecord): Rendering => ({
  documents: [
    ...declaredDocuments(manifest),
    ...(hooks ?? []).map((hook) => ({ source: hook.path, text: hook.manifest })),
  ],
  crds: [],
  notes: info.notes ?? '',
});

/** @throws ToolFailed `plan-failed` */
export function objectsIn({ source, text }: Document): KubeObject[] {
  try {
    // Helm applies the manifest, which has one more line break after each document.
    return parseObjects(`${text}\n`, `the rendering of ${source}`);
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error;
    throw new ToolFailed({ cause: 'plan-failed', message: capitalize(error.message) });
  }
}

const eventsOf = ({ metadata }: KubeObject): string[] | undefined =>
  metadata.annotations?.['helm.sh/hook']?.split(',').map((event) => event.trim().toLowerCase());

export const isHook = (object: KubeObject): boolean => eventsOf(object) !== undefined;

/** Only `helm test` runs such a hook. */
export const isTestOnly = (hook: KubeObject): boolean =>
  (eventsOf(hook) ?? []).every((event) => event.startsWith('test'));

/** The hooks that an operation runs. @param operation such as `upgrade`, or one event such as `pre-upgrade`. */
export const hooksOf = (hooks: readonly KubeObject[], operation: string): Hook[] =>
  hooks.flatMap((hook) => {
    const events = (eventsOf(hook) ?? []).filter((event) => `-${event}`.endsWith(`-${operation}`));
    return events.length === 0 ? [] : [{ address: addressOf(hook), events }];
  });

/**
 * Replaces objects. A document whose objects are all returned as they are keeps its text.
 * @param change returns its argument to keep it.
 */
export const withObjects = (documents: readonly Document[], change: (object: KubeObject) => KubeObject): Document[] =>
  documents.flatMap((document) => {
    const pairs = objectsIn(document).map((object) => [object, change(object)]);
    if (pairs.every(([before, after]) => before === after)) return [document];
    return pairs.map((pair) => ({ ...document, text: declaredHeading + jsonAsYaml(serializeObjects(pair)) }));
  });

/** Hides objects from Helm, which then neither applies nor deletes them. `declaredDocuments` still has them. */
export const withHidden = (documents: readonly Document[], isHidden: (object: KubeObject) => boolean): Document[] =>
  documents.flatMap((document) => {
    const objects = objectsIn(document);
    if (!objects.some(isHidden)) return [document];
    if (document.text.startsWith(declaredHeading)) return [{ ...document, text: document.text.replace(/\n.*/s, '') }];
    return objects.map((object) => ({
      ...document,
      text: (isHidden(object) ? declaredHeading : '') + jsonAsYaml(serializeObjects([object])),
    }));
  });

/** The object as Helm applies it. */
export function withHelmMarks(object: KubeObject, release: { name: string; namespace: string }): KubeObject {
  const { metadata } = object;
  const labels = { ...metadata.labels, 'app.kubernetes.io/managed-by': 'Helm' };
  const annotations = { ...metadata.annotations, [helmName]: release.name, [helmNamespace]: release.namespace };
  return { ...object, metadata: { ...metadata, labels, annotations } };
}
