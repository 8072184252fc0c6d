import { z } from 'zod';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Params } from '../../../model/config/plan.ts';
import type { ChartSource } from '../../../model/iac/cluster-work.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { Op } from '../../../model/op/op.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import { chartValues, literalKeyAdvice } from '../../../plan/chart-values.ts';
import { invalidParam } from '../../../plan/params/param.ts';
import { textAt, toJsonValue } from '../../../plan/params/value-tree.ts';
import { templated } from '../../../plan/value-forms.ts';
import { exactVersion, repositoryPath, stackVariables } from '../../definition/stack-params.ts';
import { clusterOp, clusterParams, clusterStack, dnsLabel } from './cluster-params.ts';

const isUrl = (chart: string): boolean => /^[a-z]+:\/\//.test(chart);

/** No user, query or fragment, which could hold a credential. */
const chartUrl = z.string().regex(/^(?:oci|https?):\/\/[^\s/@?#]+(?:\/[^\s/@?#]+)+$/);

const params = z.strictObject({
  chart: z
    .union([chartUrl, repositoryPath], {
      error: 'expected a folder such as `deploy/chart`, `https://<repository>/<chart>` or `oci://<registry>/<chart>`',
    })
    .describe(
      'A folder relative to the repository root, `https://<repository>/<chart>` or `oci://<registry>/<chart>`.',
    ),
  repository: z
    .string()
    .regex(/^(?:oci|https?):\/\/[^\s/@?#]+(?:\/[^\s@?#]*)?$/, 'expected a URL such as `https://charts.example.com`')
    .optional()
    .describe('URL of a chart repository or OCI registry. `chart` is then the chart’s name in it.'),
  version: templated(
    z.string().regex(/^v?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/, 'expected an exact chart version, such as `1.4.2`'),
  )
    .optional()
    .describe('Exact version of the chart. Required unless the chart is a folder.'),
  name: dnsLabel('a release name', 53).describe('Name of the release. Part of the identity.'),
  values_files: z.array(repositoryPath).optional().describe('Values files relative to the repository root, in order.'),
  values: chartValues
    .optional()
    .describe(
      'Values, with secrets and outputs at any depth. They override `values_files`, and `null` removes a default. Write a chart’s own key `from`, `secret` or `keep` as in `"${literal.from}"`.',
    ),
  ...clusterParams,
  helm_version: exactVersion('4.2.0')
    .optional()
    .describe('Exact Helm version. Default: the installed version, or else the one Lockkeeper was tested with.'),
});

/** `helm.release`: one Helm release. */
export const release: Op<undefined> = {
  ...clusterOp,
  adapter: 'helm',
  name: 'release',
  params,
  valueParams: ['values'],
  defaults: checkChart,
  stack: { readsLive: true, inCluster: true, credentialParams: ['kubeconfig'], of },
};

function checkChart(given: Params): Params {
  const { chart, repository, version } = given;
  const isRemote = repository !== undefined || isUrl(String(chart));
  if (repository !== undefined && isUrl(String(chart)))
    throw invalidParam('chart', 'must be the chart’s name when `repository` is set.');
  if (isRemote && version === undefined) throw invalidParam('version', 'is required unless the chart is a folder.');
  if (!isRemote && version !== undefined)
    throw invalidParam('version', 'does not apply to a chart in a folder. Remove it, or set `repository`.');
  return given;
}

function of(given: ResolvedParams): StackLine {
  const files = toJsonValue(given['values_files'] ?? [], 'values_files') as string[];
  return {
    tool: 'helm',
    ...definedFields({ version: textAt(given, 'helm_version') }),
    ...clusterStack(given, { name: textAt(given, 'name') ?? '', chart: chartOf(given) }, files),
    ...stackVariables(
      given,
      'values',
      `set a value, because values are not reused between revisions. ${literalKeyAdvice('keep')}.`,
    ),
  };
}

function chartOf(given: ResolvedParams): ChartSource {
  const [chart = '', repository, version = ''] = ['chart', 'repository', 'version'].map((name) => textAt(given, name));
  const url = repository === undefined ? chart : `${repository.replace(/\/+$/, '')}/${chart}`;
  if (!isUrl(url)) return { folder: chart };
  if (url.startsWith('oci://')) return { oci: url, version };
  const last = url.lastIndexOf('/');
  return { repository: url.slice(0, last), name: url.slice(last + 1), version };
}
