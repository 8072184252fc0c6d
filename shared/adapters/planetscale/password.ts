import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource, Outputs } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, invalidParam, keyText, known, oneValue, plainOutput, secretOutput } from '../../plan/params/param.ts';
import { mainScope } from '../../plan/scope.ts';
import { value } from '../../plan/value-forms.ts';
import { stillProvisioning } from '../http/requests.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { branchKey } from '../params/branch-key.ts';
import { createdFields } from '../params/created-fields.ts';
import { stateDigest } from '../params/digest.ts';
import { scopedName } from '../params/scoped-name.ts';
import { planetscale, slug, slugRule } from './provider.ts';
import {
  type Branch,
  createPassword,
  deletePassword,
  findBranch,
  listDatabases,
  listPasswords,
  listRemainingBranches,
  listRemainingPasswords,
  type Password,
} from './requests.ts';

interface Live {
  readonly branch?: Branch;
  /** Created by an earlier attempt of this line, which crashed before anything could use its plain text. */
  readonly lost?: Password;
}

const keyPrefix = 'password:';
const roles = z.enum(['reader', 'writer', 'readwriter', 'admin']);

/** `planetscale.password`: a MySQL credential for one branch. PlanetScale returns its plain text once and cannot change its role. */
export const planetscalePassword: Op<Live> = {
  ...planetscale,
  name: 'password',
  version: 1,
  params: z.strictObject({
    branch: value(slug).describe('Branch name, usually `{ from: <branch line>.name }`.'),
    name: value(z.string().min(1)).optional().describe('Password name. Default: `lockkeeper-<environment>-<scope>`.'),
    role: value(roles).optional().describe('Database role, fixed on creation. Default: `admin`.'),
    connection_params: value(z.string())
      .optional()
      .describe(
        'Query of `connection_string`, used only on creation. Default: `ssl={"rejectUnauthorized":true}`. For Prisma: `sslaccept=strict`.',
      ),
  }),
  outputs: {
    id: plainOutput('ID of the password.'),
    username: plainOutput('The generated user name.'),
    host: plainOutput('Host to connect to.'),
    role: plainOutput('The database role.'),
    password: { ...secretOutput('The plain text.'), once: true },
    connection_string: { ...secretOutput('A `mysql://` URI with the password.'), once: true },
  },
  keyParams: ['branch', 'name', 'role'],
  effectForms: { addresses: ['password:*/*'], paths: ['branch', 'name', 'role', 'connection_params'] },
  // It is the end of `connection_string`, so it would otherwise be masked only once that exists.
  hiddenParams: () => ['connection_params'],
  nothingLive: {},
  defaults: (params, context) => ({
    name: scopedName(context),
    role: 'admin',
    connection_params: 'ssl={"rejectUnauthorized":true}',
    ...params,
  }),
  destroy: ({ key, id }, call) => deletePassword(call, parseKey(key).branch, id),

  async read(params, call) {
    const wanted = wantedOf(params);
    if (!slug.safeParse(wanted.branch).success) throw invalid(`\`branch\` is \`${wanted.branch}\`: ${slugRule}.`);
    if (!roles.safeParse(wanted.role).success) throw invalid(`\`role\` must be one of ${roles.options.join(', ')}.`);
    if (oneValue(params, 'connection_params')?.kind === 'keep')
      throw invalidParam('connection_params', 'cannot be `keep`: omit it to use the default.');
    const branch = await findBranch(call, wanted.branch);
    // While planning, an earlier line may not have created the branch yet.
    if (branch === undefined) return { resources: [], outputs: {}, live: {} };
    if (branch.kind === 'postgresql')
      throw invalid(
        '`planetscale.password` supports only MySQL (Vitess) databases. Use `http.resource` for a Postgres role.',
      );
    const absent = { resources: [], outputs: {}, live: { branch }, warnings: warningsOf(branch, call) };
    const found = await findByName(call, wanted);
    if (found === undefined) return absent;
    const resource = resourceOf(wanted.branch, found);
    if (found.role !== wanted.role)
      throw codedError(
        'PARAM_INVALID',
        `${resource.label} has the role ${found.role}, which cannot be changed to ${wanted.role}.`,
        { verb: 'prune', first: 'give the line a new `name` and apply', how: 'to delete the old password' },
      );
    return call.begun?.has(resource.key)
      ? { ...absent, live: { branch, lost: found } }
      : { ...absent, resources: [resource], outputs: outputsOf(found) };
  },

  diff(params, { resources }) {
    const unread = createdFields(params, ['connection_params']).map((field) => ({ ...field, updatable: false }));
    const base = { ...describe(wantedOf(params)), unread };
    if (resources.length > 0) return [{ ...base, kind: 'unchanged', fields: [] }];
    return [
      { ...base, kind: 'create', fields: createdFields(params, ['branch', 'name', 'role', 'connection_params']) },
    ];
  },

  async apply(params, { live, resources, outputs }, _changes, call) {
    if (resources.length > 0) return { done: true, resources, created: [], outputs };
    const wanted = wantedOf(params);
    const { branch, ...body } = wanted;
    if (live.branch === undefined)
      throw invalid(
        `\`branch\`: PlanetScale database \`${call.identity['database']}\` has no branch \`${branch}\`. Create it with a \`planetscale.branch\` line.`,
      );
    if (!live.branch.ready)
      return stillProvisioning(`PlanetScale branch ${branch} is not ready`, call.now() - live.branch.created_at);
    if (live.lost) await deletePassword(call, branch, live.lost.id);
    else if (await findByName(call, wanted)) throw createdMeanwhile(describe(wanted).label);
    const created = await createPassword(call, branch, body);
    const resource = resourceOf(branch, created);
    const login = `${encodeURIComponent(created.username)}:${encodeURIComponent(created.plain_text)}`;
    const uri = `mysql://${login}@${created.access_host_url}/${call.identity['database']}${queryOf(params)}`;
    const secrets = { password: created.plain_text, connection_string: uri };
    return {
      done: true,
      resources: [resource],
      created: [resource.key],
      outputs: { ...outputsOf(created), ...secrets },
    };
  },

  /** Every password of a branch leads to the same data. */
  async access(params, call) {
    const branch = (await findBranch(call, keyText(params, 'branch'))) ?? (await findRenamedBranch(call));
    if (branch === undefined) return undefined;
    const reserved = await reservedAs(branch, call);
    if (reserved) return { production: `PlanetScale branch ${branch.name} ${reserved}.`, hint: ownBranchHint };
    const passwords = await listPasswords(call, branch.name);
    return { keys: [branchKey(branch.name), ...passwords.map((one) => resourceOf(branch.name, one).key)] };
  },

  async lookup({ key, id }, call) {
    const address = parseKey(key);
    const found =
      id === undefined
        ? await findByName(call, address, listRemainingPasswords)
        : (await listRemainingPasswords(call, address.branch)).find((one) => one.id === id);
    return found && { ...resourceOf(address.branch, found), key };
  },
};

function warningsOf({ name, production }: Branch, { context }: OpCall): Problem[] {
  if (!production || (context.scope === mainScope && context.environment !== 'preview')) return [];
  const message = `PlanetScale branch ${name} is a production branch, and this preview gets a password for it.`;
  return [{ code: 'PASSWORD_SHARED', message, hint: ownBranchHint }];
}

const ownBranchHint = 'Add a `planetscale.branch` line and use its `name` output as `branch`.';

/** A password keeps working when its branch is renamed, and only its id then leads to that branch. */
async function findRenamedBranch(call: OpCall): Promise<Branch | undefined> {
  const ids = [...(call.recorded?.values() ?? [])];
  for (const branch of ids.length === 0 ? [] : await listRemainingBranches(call))
    if ((await listPasswords(call, branch.name)).some(({ id }) => ids.includes(id))) return branch;
  return undefined;
}

async function reservedAs(branch: Branch, call: OpCall): Promise<string | undefined> {
  if (branch.production) return 'is a production branch';
  if (branch.deletion_protected) return 'is protected';
  if (!branch.parent_branch) return 'is a root branch';
  const database = (await listDatabases(call)).find(({ name }) => name === call.identity['database']);
  if (!database?.default_branch) return 'may be the default branch: PlanetScale did not say which one is';
  return database.default_branch === branch.name ? 'is the default branch' : undefined;
}

function queryOf(params: ResolvedParams): string {
  const given = oneValue(params, 'connection_params');
  const query = given && known(given, 'connection_params').replace(/^\?/, '');
  return query ? `?${query}` : '';
}

/** @throws LockkeeperError PROVIDER_CONFLICT if several passwords share the name. */
async function findByName(
  call: OpCall,
  { branch, name }: Address,
  list = listPasswords,
): Promise<Password | undefined> {
  const found = (await list(call, branch)).filter((one) => one.name === name);
  if (found.length <= 1) return found[0];
  throw new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `PlanetScale branch ${branch} has ${found.length} passwords named \`${name}\`: ${found.map(({ id }) => id).join(', ')}.`,
    ...advised({ verb: 'retry', first: 'rename or delete the extra ones in PlanetScale' }),
  });
}

type Address = { readonly branch: string; readonly name: string };
type PasswordSpec = Address & { readonly role: string };

const wantedOf = (params: ResolvedParams): PasswordSpec => ({
  branch: keyText(params, 'branch'),
  name: keyText(params, 'name'),
  role: keyText(params, 'role'),
});

/** A password's name may contain a slash, but a branch's may not. */
function parseKey(key: string): Address {
  const [branch = '', ...name] = key.slice(keyPrefix.length).split('/');
  return { branch, name: name.join('/') };
}

const describe = ({ branch, name, role }: PasswordSpec): Pick<LiveResource, 'key' | 'hash' | 'label'> => ({
  key: `${keyPrefix}${branch}/${name}`,
  hash: stateDigest({ name, role }),
  label: `PlanetScale password ${name} on ${branch}`,
});

const resourceOf = (branch: string, { id, name, role, created_at: createdAt }: Password): LiveResource => ({
  ...describe({ branch, name: name ?? '', role }),
  id,
  createdAt,
});
const outputsOf = ({ id, username, role, access_host_url: host }: Password): Outputs => ({ id, username, host, role });
