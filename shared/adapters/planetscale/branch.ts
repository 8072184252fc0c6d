import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { keptAfterMerge, type LiveResource, type Outputs } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, keyText, oneValue, plainOutput } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { refusedIfExists } from '../http/refused-create.ts';
import { stillProvisioning } from '../http/requests.ts';
import { adoptBranches, branchKey, branchNameIn } from '../params/branch-key.ts';
import { createdFields } from '../params/created-fields.ts';
import { ignoredParent } from '../params/ignored-parent.ts';
import { scopedName } from '../params/scoped-name.ts';
import { planetscaleDatabases } from './databases.ts';
import { planetscale, slug, slugRule } from './provider.ts';
import {
  type Branch,
  createBranch,
  deleteBranch,
  findBranch,
  listBranches,
  listRemainingBranches,
} from './requests.ts';

interface Live {
  readonly existing?: Branch;
  /** Created by an earlier attempt of this line, and not recorded yet. */
  readonly unfinished?: Branch;
  /** For a new branch. Undefined selects the database's default branch. */
  readonly parent?: string | undefined;
}

/** `planetscale.branch`: a development branch with its parent's schema. A line may name a production branch, which is never deleted. */
export const planetscaleBranch: Op<Live> = {
  ...planetscale,
  name: 'branch',
  version: 1,
  params: z.strictObject({
    name: value(slug).optional().describe('Branch name. Default: `lockkeeper-<environment>-<scope>`.'),
    parent: value(slug)
      .optional()
      .describe('Name of the parent branch, used only on creation. Default: `main`, or else the default branch.'),
    keep_after_merge: z
      .boolean()
      .optional()
      .describe('Leave the branch in place if its pull request is merged, for a deploy request. Default: `false`.'),
  }),
  outputs: {
    name: plainOutput('Name of the branch, for `planetscale.password`.'),
    branch_id: plainOutput('ID of the branch.'),
  },
  keyParams: ['name'],
  effectForms: { addresses: ['branch:*'], paths: ['name', 'parent'] },
  nothingLive: {},
  defaults: (params, context) => ({ name: scopedName(context), ...params }),
  listParams: [],
  list: async (_params, call) => (await listBranches(call)).filter((one) => !one.production).map(resourceOf),
  adopt: adoptBranches,
  databases: planetscaleDatabases,

  async read(params, call) {
    const name = keyText(params, 'name');
    if (!slug.safeParse(name).success)
      throw invalid(`\`name\` is \`${name}\`: ${slugRule}. Omit it to use the default.`);
    const found = await findBranch(call, name);
    if (found === undefined)
      return { resources: [], outputs: {}, live: { parent: parentOf(params, await listBranches(call)) } };
    if (call.begun?.has(branchKey(name)) && !found.production)
      return { resources: [], outputs: {}, live: { unfinished: found } };
    const resource = { ...resourceOf(found), ...recallOf(params, call) };
    const parent = oneValue(params, 'parent');
    const wanted = parent?.kind === 'known' && !parent.sensitive ? String(parent.value) : undefined;
    const isIgnored = wanted !== undefined && found.parent_branch && found.parent_branch !== wanted;
    const warnings = isIgnored && { warnings: [ignoredParent(resource.label, wanted)] };
    return { resources: [resource], outputs: outputsOf(found), live: { existing: found }, ...warnings };
  },

  diff(params, { resources }) {
    const base = describe(keyText(params, 'name'));
    if (resources.length > 0) return [{ ...base, kind: 'unchanged', fields: [] }];
    return [{ ...base, kind: 'create', fields: createdFields(params, ['name', 'parent']) }];
  },

  async apply(params, { live, resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const name = keyText(params, 'name');
    const exists = async () => (await findBranch(call, name)) !== undefined;
    const branch = live.unfinished ?? (await refusedIfExists(createBranch(call, name, live.parent), exists));
    const resource = { ...resourceOf(branch), ...recallOf(params, call) };
    if (!branch.ready) return stillProvisioning(`${resource.label} is not ready`, call.now() - branch.created_at);
    return { done: true, resources: [resource], created: [resource.key], outputs: outputsOf(branch) };
  },

  whyNotReady: async (_params, { live: { existing } }) =>
    existing?.ready === false ? `${resourceOf(existing).label} is not ready` : undefined,

  async lookup({ key, id }, call) {
    const named = await findBranch(call, branchNameIn(key));
    if (named && (id === undefined || named.id === id)) return { ...resourceOf(named), key };
    const renamed = (await listRemainingBranches(call)).find((one) => one.id === id);
    return renamed && { ...resourceOf(renamed), key, moved: true };
  },

  /** The API deletes by name, so this first checks that the name still belongs to the recorded branch. */
  async destroy({ key, id }, call) {
    const found = await findBranch(call, branchNameIn(key));
    if (found?.id !== id) return;
    if (!found.production && !found.deletion_protected) return deleteBranch(call, found.name);
    throw new LockkeeperError({
      code: 'PROVIDER_CONFLICT',
      message: `Lockkeeper does not delete ${found.production ? 'production' : 'protected'} branches.`,
      ...advised('In PlanetScale, make it an unprotected development branch, or rename it to keep it.', {
        verb: 'retry',
        when: 'After that',
      }),
    });
  },
};

/** Once recorded, the setting is overwritten when the line drops it. */
function recallOf(params: ResolvedParams, call: OpCall): Pick<LiveResource, 'recall'> {
  const wanted = oneValue(params, 'keep_after_merge');
  const isRecorded = call.lastWrites?.get(branchKey(keyText(params, 'name')))?.recall !== undefined;
  return wanted || isRecorded ? { recall: keptAfterMerge(wanted?.kind === 'known' && wanted.value === true) } : {};
}

/** Checked here because PlanetScale reports an unknown parent with the same 404 as an unknown database. */
function parentOf(params: ResolvedParams, branches: readonly Branch[]): string | undefined {
  const names = branches.map(({ name }) => name);
  const wanted = oneValue(params, 'parent');
  if (wanted === undefined) return names.find((name) => name === 'main');
  if (wanted.kind === 'pending') return undefined;
  const parent = keyText(params, 'parent');
  if (names.includes(parent)) return parent;
  throw invalid(
    `\`parent\`: the PlanetScale database has no branch \`${parent}\`. Its branches: ${names.slice(0, 20).join(', ')}.`,
  );
}

const describe = (name: string): Pick<LiveResource, 'key' | 'hash' | 'label'> => ({
  key: branchKey(name),
  hash: sha256(name),
  label: `PlanetScale branch ${name}`,
});
const resourceOf = (branch: Branch): LiveResource => ({
  ...describe(branch.name),
  id: branch.id,
  createdAt: branch.created_at,
});
const outputsOf = ({ id, name }: Branch): Outputs => ({ name, branch_id: id });
