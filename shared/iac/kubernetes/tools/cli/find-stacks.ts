/** Finds Helm charts and kustomizations. */

import { posix } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { orUndefined } from '../../../../errors/error.ts';
import type { Repository } from '../../../definition/detection.ts';
import { type Detection, type FoundStack, type FoundStacks, isBelow, samples } from '../../../definition/detection.ts';
import { namesEnvironment, temporaryWords, wordsOf } from '../../../definition/environment-names.ts';

const paths = z.array(z.string()).catch([]);
const chartFile = z.object({
  name: z.string(),
  type: z.string().nullish(),
  dependencies: z.array(z.object({ repository: z.string().catch('') })).catch([]),
});
const kustomizationFile = z.object({
  apiVersion: z.string().catch(''),
  kind: z.string().catch('Kustomization'),
  namespace: z.string().optional().catch(undefined),
  resources: paths,
  bases: paths,
  components: paths,
  helmCharts: z.array(z.unknown()).catch([]),
});

type Chart = z.infer<typeof chartFile>;
type Kustomization = z.infer<typeof kustomizationFile>;

const accessNote =
  'Store its cluster’s kubeconfig in the secret, and check `namespace`. If it is installed already, set `adopt: true`.';

export const detection: Detection = {
  // Samples are read apart, because one that includes a chart or a base does not make that a part.
  find(files) {
    const isSample = (folder: string): boolean => samples.test(posix.relative(files.start, folder));
    const only = (keeps: (folder: string) => boolean): Repository => ({
      ...files,
      folders: new Map([...files.folders].filter(([folder]) => keeps(folder))),
    });
    const { stacks, notes } = clusterStacks(only((folder) => !isSample(folder)));
    return { stacks: [...stacks, ...clusterStacks(only(isSample)).stacks], notes };
  },
};

/** Leaves out subcharts, library charts, bases and components. */
function clusterStacks(files: Repository): FoundStacks {
  const notes: string[] = [];
  const charts = readAll(files, ['Chart.yaml'], chartFile, notes);
  const overlays = readAll(
    files,
    ['kustomization.yaml', 'kustomization.yml', 'Kustomization'],
    kustomizationFile,
    notes,
  );
  const included = new Set([
    ...[...charts].flatMap(([path, { dependencies }]) =>
      dependencies.flatMap(({ repository: url }) => (url.startsWith('file://') ? folderAt(path, url.slice(7)) : [])),
    ),
    ...[...overlays].flatMap(([path, layer]) => entriesOf(layer).map((entry) => folderAt(path, entry))),
  ]);
  const isOwn = (path: string): boolean =>
    !included.has(path) && ![...charts.keys()].some((chart) => isBelow(path, posix.join(chart, 'charts')));
  const found = [
    ...[...charts].flatMap(([path, chart]) =>
      isOwn(path) && chart.type !== 'library' ? releases(files, path, chart) : [],
    ),
    ...[...overlays].flatMap(([path, { kind, apiVersion }]) =>
      isOwn(path) && kind === 'Kustomization' && !apiVersion.includes('fluxcd') ? overlay(path, overlays) : [],
    ),
  ];
  return { stacks: found, notes };
}

const folderAt = (from: string, path: string): string => posix.join(from, path, '.').replace(/\/$/, '');
const entriesOf = ({ resources, bases, components }: Kustomization): string[] => [
  ...resources,
  ...bases,
  ...components,
];

/** The files of one kind, by folder. */
function readAll<T>(
  files: Repository,
  names: readonly string[],
  schema: z.ZodType<T>,
  notes: string[],
): Map<string, T> {
  const found = new Map<string, T>();
  for (const [folder, present] of files.folders) {
    const name = names.find((file) => present.includes(file));
    if (name === undefined) continue;
    const content = orUndefined(() => schema.parse(parse(files.read(folder, name) ?? '', { logLevel: 'error' })));
    if (content) found.set(folder, content);
    else notes.push(`No line was written for ${posix.join(folder, name)}: it cannot be parsed.`);
  }
  return found;
}

const labelOf = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 50)
    .replace(/^-|-$/g, '') || 'app';

/** @param pathParam the op's name for `params.path`. */
function stackOf(name: string, adapter: string, params: FoundStack['params'], pathParam: string): FoundStack {
  const { path, ...others } = params;
  // The secret is not named `KUBECONFIG`, which on most machines holds a path.
  const paramsIn: FoundStack['paramsIn'] = (environment) => ({
    [pathParam]: path,
    ...others,
    kubeconfig: { secret: `env://KUBECONFIG_${environment.toUpperCase()}` },
  });
  return { name, adapter, params, paramsIn, keys: [], dependencies: [], watches: 'everything', notes: [accessNote] };
}

/** One release for each values file that names an environment. Without one, a single release in production. */
function releases(files: Repository, path: string, chart: Chart): FoundStack[] {
  const name = labelOf(chart.name);
  const values = ['.', 'values', 'env', 'envs', 'environments'].flatMap((folder) =>
    (files.folders.get(posix.join(path, folder)) ?? []).flatMap((file) => {
      const from = posix.join(path, folder, file);
      const variant = /^(?:values[-_.])?(.+?)(?:[-_.]values)?\.ya?ml$/.exec(file)?.[1];
      const isValues = (folder !== '.' || file.includes('values')) && !files.isIgnored(from);
      return isValues && variant !== undefined && variant !== 'values' ? [{ variant, from }] : [];
    }),
  );
  // `values-test.yaml` and `values-ci.yaml` are usually for the chart's own tests.
  const named = values.filter(({ variant }) => namesEnvironment(variant) && !/^(?:test|ci)$/.test(variant));
  const variants = values.filter(
    (one) => named.includes(one) || wordsOf(one.variant).some((word) => temporaryWords.has(word)),
  );
  const others = values.filter((one) => !variants.includes(one)).map(({ from }) => from);
  const notes = [
    accessNote,
    ...(others.length > 0 ? [`Set \`values_files\` if it needs any of ${others.join(', ')}.`] : []),
  ];
  return (named.length > 0 ? variants : [{ variant: '', from: path }, ...variants]).map(({ variant, from }) => {
    const namespace = /^(?:|prod|prd|production)$/.test(variant) ? name : labelOf(`${name}-${variant}`);
    const params = { path, name, namespace, ...(variant && { values_files: [from] }) };
    const base = named.find((one) => one.variant !== variant && variant.split(/[-_.]/).includes(one.variant));
    const doubt = base && `${from} may add to ${base.from}, or be a release of its own.`;
    return { ...stackOf(posix.join(name, variant), 'helm', params, 'chart'), notes, ...(doubt && { doubt }) };
  });
}

function overlay(path: string, all: ReadonlyMap<string, Kustomization>): FoundStack {
  const reached = new Set([path]);
  for (const folder of reached) {
    const layer = all.get(folder);
    for (const entry of layer ? entriesOf(layer) : []) reached.add(folderAt(folder, entry));
  }
  const layers = [...reached].flatMap((folder) => all.get(folder) ?? []);
  const isRefused = layers.some(
    (layer) => layer.helmCharts.length > 0 || entriesOf(layer).some((entry) => /:|^github\.com\//.test(entry)),
  );
  const refusal =
    'It has a remote base or `helmCharts`, which jobs refuse. Commit a copy, or use a `helm.release` line.';
  const name = path === '.' ? 'manifests' : path.replace(/(?<=^|\/)overlays\//, '');
  const namespace = layers.find((layer) => layer.namespace)?.namespace ?? 'default';
  const notes = [accessNote, ...(isRefused ? [refusal] : [])];
  return { ...stackOf(name, 'kubernetes', { path, namespace }, 'path'), notes };
}
