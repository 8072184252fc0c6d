import { z } from 'zod';
import { definedFields } from '../../../json/defined-fields.ts';
import { imagePrefix } from '../../../model/iac/cluster-work.ts';
import { shortDigest } from '../../../model/iac/state-facts.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { Op } from '../../../model/op/op.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import { entriesAt, textAt } from '../../../plan/params/value-tree.ts';
import { scalar, templated, value } from '../../../plan/value-forms.ts';
import { exactVersion, repositoryPath, stackVariables } from '../../definition/stack-params.ts';
import { clusterOp, clusterParams, clusterStack, dnsLabel } from './cluster-params.ts';

const params = z.strictObject({
  path: templated(repositoryPath).describe(
    'A folder of manifests or a kustomization, relative to the repository root.',
  ),
  name: dnsLabel('a name', 53)
    .optional()
    .describe('Names the inventory of the objects in the cluster. Part of the identity. Default: derived from `path`.'),
  images: z
    .record(z.string().regex(/^[\w][\w.:/-]*$/, 'expected an image without its tag'), value(z.string().min(1)))
    .optional()
    .describe('For each image name in the containers, its tag, its digest or a whole reference.'),
  values: z
    .record(z.string().regex(/^\w+$/, 'expected letters, digits and `_`'), value(scalar))
    .optional()
    .describe('Each replaces `${<name>}` in the manifests’ values. Other placeholders stay as they are.'),
  ...clusterParams,
  kubectl_version: exactVersion('1.34.3')
    .optional()
    .describe('Exact kubectl version. Default: the installed version, or else the one Lockkeeper was tested with.'),
});

/** `kubernetes.manifests`: the objects of a folder or a kustomization. */
export const manifests: Op<undefined> = {
  ...clusterOp,
  adapter: 'kubernetes',
  name: 'manifests',
  params,
  valueParams: ['images', 'values'],
  stack: { readsLive: true, inCluster: true, credentialParams: ['kubeconfig'], of },
};

function of(given: ResolvedParams): StackLine {
  const [path = '.', name, version] = ['path', 'name', 'kubectl_version'].map((param) => textAt(given, param));
  const images = entriesAt(given, 'images').map(([image, tag]) => [imagePrefix + image, tag]);
  const values = Object.fromEntries([...entriesAt(given, 'values'), ...images]);
  return {
    tool: 'kubectl',
    ...definedFields({ version }),
    ...clusterStack(given, { name: name ?? nameAfter(path), manifests: path }),
    ...stackVariables({ values }, 'values', 'set a value, because values are not reused between revisions.'),
  };
}

/** The folder's last step and a digest of its path. Clusters hold this name, so it must never change. */
function nameAfter(path: string): string {
  const readable = /[a-z0-9][a-z0-9-]{0,29}/.exec(path.toLowerCase().split('/').at(-1) ?? '')?.[0] ?? 'manifests';
  return `${readable}-${shortDigest(path).slice(0, 6)}`;
}
