/** Parameters shared by `helm.release` and `kubernetes.manifests`. */
import { z } from 'zod';
import { type AttributePath, parseFieldPattern } from '../../../json/attribute-path.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ClusterAccess, ClusterLine } from '../../../model/iac/cluster-work.ts';
import type { StackRoot } from '../../../model/iac/tool-work.ts';
import type { Op } from '../../../model/op/op.ts';
import { isValue, type ResolvedParams, shownValueOf } from '../../../model/op/value.ts';
import { plainOutput } from '../../../plan/params/param.ts';
import { literalAt, partAt, textAt, toJsonValue } from '../../../plan/params/value-tree.ts';
import { fromForm, secretForm, templated } from '../../../plan/value-forms.ts';
import { declaredOutputs, invalidName, stackOp, whenChangedParam } from '../../definition/stack-params.ts';
import { endpointId } from '../endpoint-id.ts';

/** @param most the longest name that Kubernetes or Helm accepts. */
export const dnsLabel = (what: string, most: number) =>
  templated(
    z
      .string()
      .regex(
        new RegExp(`^[a-z0-9](?:[a-z0-9-]{0,${most - 2}}[a-z0-9])?$`),
        invalidName(`${what} has up to ${most} lowercase letters, digits and \`-\`, and no \`-\` at either end`),
      ),
  );

const eks = z.strictObject({
  eks: templated(z.string().regex(/^[0-9A-Za-z][\w-]{0,99}$/, 'expected the name of an EKS cluster')),
  region: z.string().regex(/^[a-z]{2}(?:-[a-z]+)+-\d$/, 'expected an AWS region, such as `eu-central-1`'),
});

const outputName = z
  .string()
  .regex(/^(?:service|ingress)\.[a-z0-9][a-z0-9.-]{0,252}$/, 'expected `service.<name>` or `ingress.<name>`');

/** An object's identity and its owner's marks are always the line's. */
function canLeave([first, second, third]: AttributePath): boolean {
  if (first !== 'metadata') return !['apiVersion', 'kind', '*', undefined].includes(first as string);
  const isOwnKey = third === undefined || /^\*$|^lockkeeper\.dev\/|^meta\.helm\.sh\//.test(`${third}`);
  return (second === 'labels' || second === 'annotations') && !isOwnKey;
}

const controllerFields = z.record(
  z
    .string()
    .regex(
      /^[A-Z][\w.-]*\/(?=.)[\w.:-]*\*?[\w.:-]*$/,
      'expected a kind and a name, such as `Secret/webhook-tls` or `Deployment/*`',
    ),
  z.array(
    z
      .string()
      .refine(
        (path) => canLeave(parseFieldPattern(path) ?? []),
        'expected a path such as `spec.replicas` or `data["tls.crt"]`; in `metadata`, one label or annotation',
      ),
  ),
);

export const clusterParams = {
  namespace: dnsLabel('a namespace', 63).describe('Namespace of objects that name none. Part of the identity.'),
  kubeconfig: z
    .union([secretForm, fromForm, eks], {
      error:
        'expected `{ secret: env://KUBECONFIG }`, `{ from: <line>.<output> }` or `{ eks: <cluster>, region: <region> }`',
    })
    .describe(
      'The text of a kubeconfig with inline credentials, as `{ secret }` or `{ from }`. Or `{ eks, region }`, which signs in with the policy’s role.',
    ),
  create_namespace: z.boolean().optional().describe('Create the namespace if it is missing. Default: `true`.'),
  wait: z.boolean().optional().describe('Wait until the objects are ready. Default: `true`.'),
  timeout: z
    .string()
    .regex(/^[1-9]\d{0,3}[smh]$/, 'expected a duration such as `90s` or `10m`')
    .meta({ examples: ['90s'] })
    .optional()
    .describe('How long to wait for objects to become ready, or to go. Default: `5m`.'),
  adopt: z
    .boolean()
    .optional()
    .describe('Take over what exists already, as `resource adopt` does. It is never deleted. Default: `false`.'),
  delete_crds: z
    .boolean()
    .optional()
    .describe('Delete CRDs too, unless an object of their kind stays. Default: `false`.'),
  delete_volumes: z
    .boolean()
    .optional()
    .describe('Delete persistent volumes and their claims too. Default: only in unprotected environments.'),
  controller_fields: controllerFields
    .optional()
    .describe(
      'For each `<kind>/<name>`, the paths that a controller sets. The line gives them only their first value.',
    ),
  when_changed: whenChangedParam.describe(
    'Skip the line while its files and inputs match the last successful apply. A list adds paths to watch, relative to the repository root. Default: `false`.',
  ),
  outputs: z
    .array(outputName)
    .optional()
    .describe('Addresses that other lines may use, each as `service.<name>` or `ingress.<name>`.'),
};

export const clusterOp = {
  ...stackOp,
  keyParams: ['namespace', 'name'],
  releasesCode: true,
  // Values are typed as in a values file, except a number that would lose digits, such as the tag `1.10`.
  keepsType: ({ path, value, source }) => path[0] === 'values' && (typeof value === 'boolean' || `${value}` === source),
  outputs: {
    namespace: plainOutput('The line’s namespace.'),
    revision: plainOutput('The number of the revision.'),
    address: plainOutput('The host of the first Ingress, or else the address of the first Service.'),
    url: plainOutput('`address` as a URL, with `https` if the Ingress has TLS.'),
  },
  outputsFor: (line) => declaredOutputs(line, outputName, 'The address of the Service or Ingress.'),
} satisfies Partial<Op<undefined>>;

const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000 };

/** @param source the chart or the manifests. */
export function clusterStack(
  given: ResolvedParams,
  source: Pick<ClusterLine, 'name' | 'chart' | 'manifests'>,
  varFiles: readonly string[] = [],
): { readonly root: StackRoot; readonly cluster: ClusterLine } {
  const namespace = textAt(given, 'namespace') ?? '';
  const timeout = textAt(given, 'timeout') ?? '5m';
  const access = accessOf(given);
  const deletesVolumes = literalAt(given, 'delete_volumes') as boolean | undefined;
  const left =
    given['controller_fields'] &&
    (toJsonValue(given['controller_fields'], 'controller_fields') as ClusterLine['controllerFields']);
  return {
    root: {
      path: '.',
      name: `${namespace}/${source.name}`,
      varFiles,
      ...definedFields({ backend: access && endpointId(access) }),
    },
    cluster: {
      ...source,
      namespace,
      timeoutMs: Number.parseInt(timeout, 10) * (unitMs[timeout.slice(-1)] ?? 0),
      waits: literalAt(given, 'wait') !== false,
      createsNamespace: literalAt(given, 'create_namespace') !== false,
      deletesCrds: literalAt(given, 'delete_crds') === true,
      adopts: literalAt(given, 'adopt') === true,
      ...definedFields({ access, secret: secretOf(given), deletesVolumes, controllerFields: left }),
    },
  };
}

function accessOf(given: ResolvedParams): ClusterAccess | undefined {
  const part = partAt(given, 'kubeconfig');
  if (part === undefined) return undefined;
  if (isValue(part)) return part.kind === 'known' ? { kubeconfig: String(part.value) } : undefined;
  const [cluster = '', region = ''] = ['eks', 'region'].map((name) => textAt(given, 'kubeconfig', name));
  return { eks: { cluster, region } };
}

function secretOf(given: ResolvedParams): string | undefined {
  const part = partAt(given, 'kubeconfig');
  const shown = part && isValue(part) ? shownValueOf(part) : undefined;
  return shown?.state === 'secret' ? shown.ref : undefined;
}
