import { z } from 'zod';
import { together } from '../../async/together.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { FieldChange, LiveResource, MarkedResource, Reading } from '../../model/op/resource.ts';
import { type ResolvedParams, type ShownValue, shownValueOf, type Value } from '../../model/op/value.ts';
import {
  identityFrom,
  invalidParam,
  keyText,
  known,
  oneValue,
  plainOutput,
  secretOutput,
} from '../../plan/params/param.ts';
import { mainScope } from '../../plan/scope.ts';
import { templated, value } from '../../plan/value-forms.ts';
import { refusedAsExisting } from '../http/refused-create.ts';
import { deleteAt } from '../http/requests.ts';
import { adoptBranches, branchKey, branchNameIn } from '../params/branch-key.ts';
import { createdAs, createdFields, shownLiteral } from '../params/created-fields.ts';
import { stateDigest } from '../params/digest.ts';
import { ignoredParent } from '../params/ignored-parent.ts';
import { branchAccess } from './access.ts';
import { connectionOf, resolveSelection, selectionOf, whyUnreachable } from './connection.ts';
import { neonCopies } from './copies.ts';
import { despiteCopies, isCopy } from './copy-removal.ts';
import { creationOf, creationWarnings, withLimitHint } from './creation.ts';
import { neonDatabases } from './databases.ts';
import { isRoot, parentOf, reservedAs, usualParent } from './parent.ts';
import { checkPassword, reservedBranchWarning, secureBranch } from './password.ts';
import { baseUrl, credential, type NeonCall, projectOf, provider } from './provider.ts';
import {
  branchPath,
  createBranch,
  findBranch,
  isMarkedForReset,
  listBranches,
  mayBeOurSchemaCopy,
} from './requests.ts';
import { checkReset, type DueReset, resetData, resetRecall } from './reset.ts';
import type { BranchDetails, BranchRecord } from './responses.ts';
import { fetchLineage, findBranchByName, searchBranches, searchDefaultBranch } from './search.ts';

/** The existing branch, or the parent for a new one. Both are absent while the parent's name is pending. */
interface LiveBranch {
  readonly branch?: BranchRecord;
  readonly parent?: BranchRecord;
  /** Created by an earlier attempt of this line, and not recorded yet. */
  readonly unfinished?: BranchRecord;
  readonly ancestors?: readonly BranchRecord[];
  /** The password is still inherited. */
  readonly needsReset?: true;
  readonly dataReset?: DueReset;
}

/**
 * `neon.branch`: a database branch with one read-write endpoint. `parent` applies only on creation, because Neon cannot move a branch. Lines
 * may use default, root and protected branches, which are never deleted.
 */
export const branch: Op<LiveBranch> = {
  adapter: 'neon',
  name: 'branch',
  version: 1,
  credentials: [credential],
  baseUrl,
  provider,
  params: z.strictObject({
    name: value(z.string().min(1).max(256))
      .optional()
      .describe('Branch name. Default: `lockkeeper/<environment>/<scope>`.'),
    parent: value(z.string().min(1))
      .optional()
      .describe('Name or ID of the parent branch, used only on creation. Default: `main`, or else the default branch.'),
    database: value(z.string().min(1))
      .optional()
      .describe('Existing database for the connection strings. Default: `neondb`, or else the first database.'),
    role: value(z.string().min(1))
      .optional()
      .describe('Existing role for the connection strings. Default: the database owner.'),
    schema_only: z
      .boolean()
      .optional()
      .describe("Copy the parent's schema without its rows, used only on creation. Default: `false`."),
    reset_on: templated(z.union([z.number(), z.string().regex(/^(?![\s\S]*\$\{lines\.)/, 'cannot use an output')]))
      .optional()
      .describe("Whenever this value changes, the branch's data is replaced with its parent's. That cannot be undone."),
    expires_in_days: z
      .int()
      .min(1)
      .max(30)
      .optional()
      .describe('Neon deletes the branch this long after its creation or last reset. Used only on creation.'),
  }),
  outputs: {
    branch_id: plainOutput('ID of the branch.'),
    connection_string: secretOutput("Neon's default connection URI for the database and role."),
    pooled_connection_string: secretOutput('The URI through the connection pooler, for serverless functions.'),
    direct_connection_string: secretOutput('The URI without the pooler, for migrations.'),
    host: plainOutput('Host of the read-write endpoint.'),
    pooled_host: plainOutput('Host of the connection pooler.'),
    port: plainOutput('The port of both hosts.'),
    database: plainOutput('The database in the connection strings.'),
    role: plainOutput('The role in the connection strings.'),
    password: secretOutput('The password of that role.'),
    last_reset: {
      ...plainOutput('Time of the last reset or restore, or `never`. Commands run again when it changes.'),
      marksReset: true,
    },
  },
  keyParams: ['name'],
  effectForms: {
    addresses: ['branch:*'],
    paths: ['name', 'parent', 'schema_only', 'expires_in_days', 'password', 'reset_on'],
  },
  nothingLive: {},
  longestPollMs: 3_600_000,
  defaults(params, context) {
    if (params['schema_only'] === true && params['reset_on'] !== undefined)
      throw invalidParam('reset_on', "cannot be used with `schema_only`: a reset would copy the parent's rows.");
    return { name: `lockkeeper/${context.environment}/${context.scope}`, ...params };
  },
  writesEnvironment: () => undefined,
  identity: identityFrom('project'),
  lookup: async (resource, call) => {
    const found =
      resource.id === undefined
        ? await orAbsent(findBranchByName(call, branchNameIn(resource.key)))
        : await findBranch(call, resource.id);
    return found === undefined ? undefined : { ...resourceOf(found), key: resource.key };
  },
  listParams: [],
  list: async (_params, call) =>
    (await listBranches(call)).filter((found) => !isRoot(found) && !isCopy(found)).map(resourceOf),
  listMarked,
  adopt: adoptBranches,
  access: branchAccess,
  databases: neonDatabases,
  copies: neonCopies,

  async read(params, call) {
    const name = keyText(params, 'name');
    const wanted = oneValue(params, 'parent');
    // A new branch needs its parent, and an existing one its ancestors, so both searches start at once.
    const [found, branches] = await together([
      findBranchByName(call, name),
      searchBranches(call, wanted?.kind === 'known' ? String(wanted.value) : usualParent),
    ]);
    if (found && (!call.begun?.has(branchKey(name)) || reservedAs(found)))
      return readExisting(params, found, branches, call);
    const parent = await resolveParent(call, branches, wanted);
    if (found && found.parent_id !== parent?.id) return readExisting(params, found, branches, call);
    if (parent === undefined) return { resources: [], outputs: {}, live: {} };
    const selection = selectionOf(params);
    // A new branch copies its parent's databases and roles, so checking the parent catches typos early.
    if (selection?.database || selection?.role) await resolveSelection(call, { branch: parent }, selection);
    const ancestors = await fetchLineage(call, [parent, ...branches], parent.id);
    return { resources: [], outputs: {}, live: { parent, ancestors, ...(found && { unfinished: found }) } };
  },

  diff(params, { live }) {
    const name = keyText(params, 'name');
    const base = { key: branchKey(name), label: labelOf(name) };
    if (live.branch !== undefined) {
      const hash = hashOf(name, live.branch.parent_id);
      if (live.dataReset) {
        const label = `${base.label}, reset from its parent`;
        return [{ ...base, label, kind: 'update', hash, unrestorable: true, fields: [live.dataReset.field] }];
      }
      if (!live.needsReset) return [{ ...base, kind: 'unchanged', hash, fields: [] }];
      const password: FieldChange = { path: 'password', before: { state: 'sensitive' }, after: { state: 'sensitive' } };
      return [{ ...base, kind: 'update', hash, fields: [password] }];
    }
    const wanted = oneValue(params, 'parent');
    const fields = [
      createdAs('name', oneValue(params, 'name'), shownLiteral(name)),
      createdAs('parent', wanted, shownParent(live.parent, wanted)),
      ...createdFields(params, ['schema_only', 'expires_in_days']),
    ];
    return [{ ...base, kind: 'create', ...(live.parent && { hash: hashOf(name, live.parent.id) }), fields }];
  },

  async apply(params, { live, resources, outputs }, changes, call) {
    if (changes.every((change) => change.kind === 'unchanged')) return { done: true, resources, created: [], outputs };
    const existing = live.branch ?? live.unfinished;
    const resetting = existing && live.dataReset && (await resetData(call, existing, live.dataReset));
    if (resetting) return resetting;
    const target = existing ? { branch: existing } : await create(params, live.parent, call);
    const secured = await secureBranch(call, target, live.ancestors ?? [], selectionOf(params) ?? {});
    if (!('outputs' in secured)) return secured;
    const recall = call.rollsBack && live.branch ? resources[0]?.recall : resetRecall(params, target.branch);
    const resource = { ...resourceOf(target.branch), ...(recall && { recall }) };
    return { done: true, resources: [resource], created: live.branch ? [] : [resource.key], outputs: secured.outputs };
  },

  /** Rereads the branch first, in case it has since become protected or the default. */
  async destroy(resource, call) {
    const found = await findBranch(call, resource.id);
    if (found === undefined) return;
    const reserved = reservedAs(found);
    if (reserved === undefined) return despiteCopies(call, found.id, () => deleteAt(call, branchPath(call, found.id)));
    throw new LockkeeperError({
      code: 'PROVIDER_CONFLICT',
      message: `Lockkeeper will not delete Neon branch \`${found.name}\` in project \`${projectOf(call)}\`, because it is ${reserved}.`,
      details: { adapter: 'neon', key: resource.key, id: found.id },
    });
  },
};

/** When a plan recreates a branch without naming its parent, the parent is known only after apply. */
function shownParent(found: BranchRecord | undefined, wanted: Value | undefined): ShownValue {
  if (found) return shownLiteral(found.name);
  return wanted ? shownValueOf(wanted) : { state: 'unshown', unknown: true };
}

/** Undefined while the parent's name is pending. @param matches the search results for that name. */
async function resolveParent(
  call: NeonCall,
  matches: readonly BranchRecord[],
  wanted: Value | undefined,
): Promise<BranchRecord | undefined> {
  if (wanted) return isParentPending(wanted) ? undefined : parentOf(matches, known(wanted, 'parent'));
  return matches.find(({ name }) => name === usualParent) ?? parentOf(await searchDefaultBranch(call), undefined);
}

async function readExisting(
  params: ResolvedParams,
  found: BranchRecord,
  branches: readonly BranchRecord[],
  call: OpCall,
): Promise<Reading<LiveBranch>> {
  const { recall, due, warning } = await checkReset(params, found, call);
  const reading = await (due
    ? readForReset(found, branches, due, call)
    : readConnection(params, found, branches, call));
  const warnings = [
    ...(reading.warnings ?? []),
    ...parentWarnings(params, found, branches),
    ...(await creationWarnings(params, found, () => isOwnBranch(found, call))),
    ...(warning ? [warning] : []),
  ];
  const resources = reading.resources.map((resource) => ({ ...resource, ...(recall && { recall }) }));
  return { ...reading, resources, ...(warnings.length > 0 && { warnings }) };
}

const isOwnBranch = async (found: BranchRecord, call: OpCall): Promise<boolean> =>
  call.recorded?.get(branchKey(found.name)) === found.id && !reservedAs(found) && isMarkedForReset(call, found);

function parentWarnings(params: ResolvedParams, found: BranchRecord, branches: readonly BranchRecord[]): Problem[] {
  const wanted = oneValue(params, 'parent');
  if (wanted?.kind !== 'known' || wanted.sensitive || isRoot(found)) return [];
  const parent = String(wanted.value);
  if (found.parent_id === parent || branches.some(({ id, name }) => id === found.parent_id && name === parent))
    return [];
  return [ignoredParent(labelOf(found.name), parent)];
}

/** A reset can change the password, so the connection's outputs are not known before it. */
async function readForReset(
  found: BranchRecord,
  branches: readonly BranchRecord[],
  dataReset: DueReset,
  call: OpCall,
): Promise<Reading<LiveBranch>> {
  const live = { branch: found, ancestors: await fetchLineage(call, branches, found.parent_id), dataReset };
  return { resources: [resourceOf(found)], outputs: { branch_id: found.id }, live };
}

async function readConnection(
  params: Parameters<Op['read']>[0],
  found: BranchRecord,
  branches: readonly BranchRecord[],
  call: OpCall,
): Promise<Reading<LiveBranch>> {
  const bare = { resources: [resourceOf(found)], outputs: { branch_id: found.id }, live: { branch: found } };
  const selection = selectionOf(params);
  if (selection === undefined) return bare;
  const reserved = reservedAs(found);
  const ancestors = reserved ? [] : await fetchLineage(call, branches, found.parent_id);
  const { outputs, login } = await connectionOf(call, { branch: found }, ancestors, selection);
  if (login === undefined) return { ...bare, outputs, unavailable: whyUnreachable(found, outputs) };
  const isPreview = call.context.scope !== mainScope || call.context.environment === 'preview';
  if (reserved)
    return { ...bare, outputs, ...(isPreview ? { warnings: [reservedBranchWarning(found, reserved)] } : {}) };
  const finding = await checkPassword(call, found, login);
  if (finding === 'reset') return { ...bare, live: { branch: found, ancestors, needsReset: true } };
  return { ...bare, outputs, ...(finding ? { warnings: [finding] } : {}) };
}

function create(params: ResolvedParams, parent: BranchRecord | undefined, call: OpCall): Promise<BranchDetails> {
  const name = keyText(params, 'name');
  if (parent === undefined)
    throw codedError('INTERNAL', `Cannot create branch \`${name}\`: its parent is not known yet.`);
  const creation = creationOf(params, call.now());
  return refusedAsExisting(createBranch(call, name, parent.id, creation)).catch((error: unknown) => {
    throw withLimitHint(error, creation);
  });
}

async function listMarked(call: OpCall): Promise<MarkedResource[]> {
  const resources: MarkedResource[] = [];
  for (const { mark, ...listed } of await listBranches(call)) {
    const found = mayBeOurSchemaCopy(listed) ? await findBranch(call, listed.id) : listed;
    if (found && !reservedAs(found) && !isCopy(found)) resources.push({ ...resourceOf(found), ...(mark && { mark }) });
  }
  return resources;
}

function resourceOf(found: BranchRecord): LiveResource {
  const createdAt = Date.parse(found.created_at ?? '');
  return {
    key: branchKey(found.name),
    id: found.id,
    hash: hashOf(found.name, found.parent_id),
    label: labelOf(found.name),
    ...(Number.isNaN(createdAt) ? {} : { createdAt }),
  };
}

const hashOf = (name: string, parentId: string | undefined): string =>
  stateDigest({ name, parent_id: parentId ?? null });
const labelOf = (name: string): string => `Neon branch ${name}`;

function isParentPending(wanted: Value): boolean {
  if (wanted.kind === 'keep') throw invalidParam('parent', 'cannot be `keep`: omit it to use the default.');
  return wanted.kind !== 'known';
}
