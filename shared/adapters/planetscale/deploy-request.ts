import { z } from 'zod';
import { goneOrHidden, orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { keptAfterMerge, type LiveResource, type Outputs } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, keyText, oneValue, plainOutput } from '../../plan/params/param.ts';
import { templated, value } from '../../plan/value-forms.ts';
import { refusedIfExists } from '../http/refused-create.ts';
import { createdFields } from '../params/created-fields.ts';
import { planetscale, slug } from './provider.ts';
import {
  closeDeployRequest,
  createDeployRequest,
  type DeployRequest,
  findBranch,
  listOpenDeployRequests,
  listRemainingBranches,
} from './requests.ts';

const keyPrefix = 'deploy-request:';

/** `planetscale.deploy_request`: proposes a branch's schema for another branch. Lockkeeper never deploys it. */
export const planetscaleDeployRequest: Op<undefined> = {
  ...planetscale,
  name: 'deploy_request',
  version: 1,
  params: z.strictObject({
    branch: value(slug).describe('Branch with the new schema, usually `{ from: <branch line>.name }`.'),
    into: templated(slug).describe('Branch to change. It must have safe migrations enabled.'),
    notes: templated(z.string()).optional().describe('Description for reviewers, used only on creation.'),
    auto_delete_branch: z
      .boolean()
      .optional()
      .describe('PlanetScale deletes `branch` after the deployment. Used only on creation. Default: `false`.'),
  }),
  outputs: {
    number: plainOutput('Number of the deploy request.'),
    review_url: plainOutput('Its page in the PlanetScale dashboard.'),
  },
  keyParams: ['branch', 'into'],
  effectForms: { addresses: ['deploy-request:*/*'], paths: ['branch', 'into', 'notes', 'auto_delete_branch'] },
  forwardOnly: true,
  nothingLive: undefined,
  defaults: (params) => params,

  async read(params, call) {
    const found = await findOpen(call, addressOf(params));
    return { resources: found ? [resourceOf(found)] : [], outputs: found ? outputsOf(found) : {}, live: undefined };
  },

  diff(params, { resources }) {
    const unread = createdFields(params, ['auto_delete_branch']).map((field) => ({ ...field, updatable: false }));
    const base = { ...describe(addressOf(params)), unread };
    if (resources.length > 0) return [{ ...base, kind: 'unchanged', fields: [] }];
    const fields = createdFields(params, ['branch', 'into', 'notes', 'auto_delete_branch']);
    return [{ ...base, kind: 'create', fields }];
  },

  async apply(params, { resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const address = addressOf(params);
    // PlanetScale reports an unknown branch with the same 404 as an unknown database.
    for (const name of [address.branch, address.into_branch])
      if (!(await findBranch(call, name)))
        throw invalid(`PlanetScale database \`${call.identity['database']}\` has no branch \`${name}\`.`);
    const given = (name: string): string | undefined => oneValue(params, name) && keyText(params, name);
    const body = {
      ...address,
      notes: given('notes') ?? '',
      auto_delete_branch: given('auto_delete_branch') === 'true',
    };
    const exists = async (): Promise<boolean> => (await findOpen(call, address)) !== undefined;
    const created = await refusedIfExists(createDeployRequest(call, body), exists);
    const resource = resourceOf(created);
    return { done: true, resources: [resource], created: [resource.key], outputs: outputsOf(created) };
  },

  async lookup({ key, id }, call) {
    const found = await findRemaining(call, key);
    return found && (id === undefined || found.id === id) ? resourceOf(found) : undefined;
  },

  async destroy({ key, id }, call) {
    const found = await findRemaining(call, key);
    if (found?.id === id) await closeDeployRequest(call, found.number);
  },
};

type Address = Pick<DeployRequest, 'branch' | 'into_branch'>;

const addressOf = (params: ResolvedParams): Address => ({
  branch: keyText(params, 'branch'),
  into_branch: keyText(params, 'into'),
});

/** A closed or deployed request counts as gone. */
const findOpen = async (call: OpCall, { branch, into_branch: into }: Address): Promise<DeployRequest | undefined> =>
  (await listOpenDeployRequests(call, branch)).find((one) => one.branch === branch && one.into_branch === into);

/** Like {@link findOpen}, in a database that may have been deleted. */
async function findRemaining(call: OpCall, key: string): Promise<DeployRequest | undefined> {
  const [branch = '', into = ''] = key.slice(keyPrefix.length).split('/');
  const address = { branch, into_branch: into };
  const found = await orAbsent(findOpen(call, address).then((request) => ({ request })));
  if (found) return found.request;
  if ((await listRemainingBranches(call)).length === 0) return undefined;
  throw goneOrHidden(`The PlanetScale deploy request from ${branch}`);
}

const describe = ({ branch, into_branch: into }: Address): Pick<LiveResource, 'key' | 'hash' | 'label' | 'recall'> => ({
  key: `${keyPrefix}${branch}/${into}`,
  hash: sha256(`${branch}/${into}`),
  label: `PlanetScale deploy request from ${branch} into ${into}`,
  recall: keptAfterMerge(true),
});

const resourceOf = (found: DeployRequest): LiveResource => ({
  ...describe(found),
  id: found.id,
  createdAt: found.created_at,
});
const outputsOf = ({ number, html_url: url }: DeployRequest): Outputs => ({ number, review_url: url });
