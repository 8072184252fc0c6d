import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, keyText, oneValue, plainOutput, secretOutput } from '../../plan/params/param.ts';
import { templated, value } from '../../plan/value-forms.ts';
import { refusedIfExists } from '../http/refused-create.ts';
import { deleteAt, path, stillProvisioning } from '../http/requests.ts';
import { adoptBranches, branchKey } from '../params/branch-key.ts';
import { createdFields } from '../params/created-fields.ts';
import { scopedName } from '../params/scoped-name.ts';
import { supabaseDatabases } from './databases.ts';
import { notRunning, readOutputs } from './outputs.ts';
import {
  type Branch,
  createBranch,
  type Database,
  findDatabase,
  findUnreadyService,
  listBranches,
  projectOf,
  supabase,
} from './requests.ts';

interface Live {
  readonly existing?: Branch;
  /** Created by an earlier attempt of this line, and not recorded yet. */
  readonly unfinished?: Branch | undefined;
  readonly isFirstBranch?: boolean;
}

const failedStatuses: readonly string[] = ['INIT_FAILED', 'RESTORE_FAILED', 'GOING_DOWN', 'REMOVED'];
/** The database is healthy before its migrations start, so it cannot show that they are done (B1). */
const unmigratedStatuses: ReadonlySet<string | undefined> = new Set(['CREATING_PROJECT', 'RUNNING_MIGRATIONS']);

/** `supabase.branch`: a preview branch, which is a project of its own. It can be created and deleted, but not updated. */
export const supabaseBranch: Op<Live> = {
  ...supabase,
  name: 'branch',
  version: 1,
  params: z.strictObject({
    name: value(z.string().min(1)).optional().describe('Branch name. Default: `lockkeeper-<environment>-<scope>`.'),
    size: templated(z.string().regex(/^[a-z0-9_]+$/, 'expected an instance size, as in `micro`'))
      .optional()
      .describe("Compute size, such as `micro` or `small`, used only on creation. Default: Supabase's."),
    git_branch: templated(z.string().min(1))
      .optional()
      .describe("Git branch that Supabase's GitHub integration follows, used only on creation. Default: none."),
  }),
  outputs: {
    project_ref: plainOutput("The branch's own project ref."),
    api_url: plainOutput('URL for Supabase clients.'),
    db_host: plainOutput('Host of the database.'),
    pooler_host: plainOutput('Host of the pooler, which serves session mode on port 5432.'),
    pooler_user: plainOutput('The user for that host.'),
    password: secretOutput('Password of the database.'),
    encoded_password: secretOutput('The password, escaped for a URI.'),
    connection_string: secretOutput('Direct Postgres URI. It needs IPv6, which GitHub Actions and Vercel lack.'),
    session_connection_string: secretOutput('The URI through the pooler in session mode, for migrations.'),
    pooled_connection_string: secretOutput('The URI through the pooler in transaction mode, for serverless functions.'),
    publishable_key: secretOutput('The default publishable key, or else the `anon` key.'),
    secret_key: secretOutput('The default secret key, or else the `service_role` key.'),
  },
  keyParams: ['name'],
  effectForms: { addresses: ['branch:*'], paths: ['name', 'size', 'git_branch'] },
  nothingLive: {},
  longestPollMs: 30 * 60_000,
  defaults: (params, context) => ({ name: scopedName(context), ...params }),
  listParams: [],
  list: async (_params, call) => (await listPreviews(call)).map(resourceOf),
  adopt: adoptBranches,
  databases: supabaseDatabases,

  async read(params, call) {
    const name = keyText(params, 'name');
    const branches = await listBranches(call);
    const found = branches.find((one) => one.name === name);
    if (found === undefined) return { resources: [], outputs: {}, live: { isFirstBranch: branches.length === 0 } };
    requirePreview(found, call);
    const warnings = warningsOf(found);
    if (call.begun?.has(branchKey(name))) return { resources: [], outputs: {}, live: { unfinished: found }, warnings };
    const database = await findDatabase(call, found.project_ref);
    const outputs = await readOutputs(call, found.project_ref, database);
    const notReady = readinessWarnings(found, database);
    return {
      resources: [resourceOf(found)],
      ...outputs,
      live: { existing: found },
      warnings: [...warnings, ...notReady],
    };
  },

  diff(params, { resources }) {
    const unread = createdFields(params, ['size', 'git_branch']).map((field) => ({ ...field, updatable: false }));
    const base = { ...describe(keyText(params, 'name')), unread };
    if (resources.length > 0) return [{ ...base, kind: 'unchanged', fields: [] }];
    return [{ ...base, kind: 'create', fields: createdFields(params, ['name', 'size', 'git_branch']) }];
  },

  async apply(params, { live, resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const branch = live.unfinished ?? (await create(params, live, call));
    const resource = resourceOf(branch);
    const database = await findDatabase(call, branch.project_ref);
    const waiting = await whyStarting(call, branch, database);
    if (waiting) return stillProvisioning(waiting, call.now() - branch.created_at);
    const found = await readOutputs(call, branch.project_ref, database);
    return { done: true, resources: [resource], created: [resource.key], ...found };
  },

  whyNotReady: async (_params, { live: { existing } }, call) =>
    existing && whyStarting(call, existing, await findDatabase(call, existing.project_ref)),

  /** `read` refuses the default branch, but a branch can become the default afterwards. */
  async access(params, call) {
    const name = keyText(params, 'name');
    const found = (await listBranches(call)).find((one) => one.name === name);
    if (found === undefined) return undefined;
    const reserved = isPreview(found, call) ? found.persistent && 'persistent' : 'the default branch';
    const hint = 'Omit `name` to give each preview its own branch.';
    return reserved ? { production: `Supabase branch ${name} is ${reserved}.`, hint } : {};
  },

  async lookup({ key, id }, call) {
    const found = (await orAbsent(listPreviews(call)))
      ?.map(resourceOf)
      .find((one) => (id === undefined ? one.key === key : one.id === id));
    return found && (found.key === key ? found : { ...found, key, moved: true });
  },

  async destroy({ id }, call) {
    const found = (await orAbsent(listBranches(call)))?.find((one) => one.project_ref === id);
    if (found === undefined) return;
    requirePreview(found, call);
    if (!found.persistent) return deleteAt(call, path`/branches/${id}`);
    throw new LockkeeperError({
      code: 'PROVIDER_CONFLICT',
      message: 'Lockkeeper does not delete persistent branches.',
      ...advised('In the Supabase dashboard, switch it back to a preview branch, or rename it to keep it.', {
        verb: 'retry',
        when: 'After that',
      }),
    });
  },
};

/** An existing branch is not waited for: it may stay paused, and nothing about it is to be written. */
function readinessWarnings({ name, status }: Branch, database: Database | undefined): Problem[] {
  const subject = `Supabase branch ${name}`;
  if (database && database.status !== 'ACTIVE_HEALTHY') {
    const { message, hint } = notRunning(database);
    return [{ code: 'RESOURCE_NOT_READY', message: `${subject} accepts no connections. ${message}`, hint }];
  }
  return unmigratedStatuses.has(status)
    ? [{ code: 'RESOURCE_NOT_READY', message: `${subject} has not finished its migrations: its status is ${status}.` }]
    : [];
}

const hasFailed = ({ status }: Branch): boolean => status?.endsWith('_FAILED') === true;

/** Only a warning, because a failed line would be rolled back and take the branch's logs with it. */
function warningsOf(branch: Branch): Problem[] {
  if (!hasFailed(branch)) return [];
  const message = `Supabase branch ${branch.name} has the status ${branch.status}, so it may be incomplete.`;
  return [{ code: 'EXTERNAL_FAILED', message, hint: 'Read its logs under Branches in the Supabase dashboard.' }];
}

async function create(params: ResolvedParams, { isFirstBranch }: Live, call: OpCall): Promise<Branch> {
  const name = keyText(params, 'name');
  const given = (param: string): string | undefined => oneValue(params, param) && keyText(params, param);
  const body = { branch_name: name, desired_instance_size: given('size'), git_branch: given('git_branch') };
  if (isFirstBranch) await enableBranching(call);
  const branch = await refusedIfExists(createBranch(call, body), async () =>
    (await listBranches(call)).some((one) => one.name === name),
  );
  requirePreview(branch, call);
  return branch;
}

/** Registers the project itself as the default branch. Otherwise Supabase may give that role to the first preview. */
async function enableBranching(call: OpCall): Promise<void> {
  try {
    await createBranch(call, { branch_name: 'main', is_default: true });
  } catch (error) {
    // Another run may have been first, or only the response was lost.
    if (!(error instanceof LockkeeperError) || (await listBranches(call)).length === 0) throw error;
  }
}

const isPreview = (branch: Branch, call: OpCall): boolean =>
  !branch.is_default && branch.project_ref !== projectOf(call);
const listPreviews = async (call: OpCall): Promise<Branch[]> =>
  (await listBranches(call)).filter((one) => isPreview(one, call));

function requirePreview(branch: Branch, call: OpCall): void {
  if (!isPreview(branch, call))
    throw invalid(
      `Supabase branch \`${branch.name}\` is the default branch, which is the project itself. Choose another \`name\`.`,
    );
}

const describe = (name: string): Pick<LiveResource, 'key' | 'hash' | 'label'> => ({
  key: branchKey(name),
  hash: sha256(name),
  label: `Supabase branch ${name}`,
});
const resourceOf = (branch: Branch): LiveResource => ({
  ...describe(branch.name),
  id: branch.project_ref,
  createdAt: branch.created_at,
});

/** @throws LockkeeperError PROVIDER_INVALID if the branch failed to start. */
async function whyStarting(
  call: OpCall,
  branch: Branch,
  database: Awaited<ReturnType<typeof findDatabase>>,
): Promise<string | undefined> {
  const { label } = resourceOf(branch);
  const status = database?.status ?? 'COMING_UP';
  if (failedStatuses.includes(status))
    throw codedError('PROVIDER_INVALID', `${label} failed to start: its status is ${status}.`);
  if (status !== 'ACTIVE_HEALTHY') return `${label} has the status ${status}`;
  if (unmigratedStatuses.has(branch.status)) return `${label} has not finished its migrations (${branch.status})`;
  // After a failed setup a service may never start, and a timeout would delete the branch with its logs.
  const service = hasFailed(branch) ? undefined : await findUnreadyService(call, branch.project_ref);
  return service && `Service ${service.name} of ${label} has the status ${service.status}`;
}
