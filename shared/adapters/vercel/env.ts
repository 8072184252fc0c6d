import { z } from 'zod';
import { together } from '../../async/together.ts';
import { orAbsent } from '../../http/absent.ts';
import type { Params, ReleaseContext } from '../../model/config/plan.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource, Remembered } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalid, keyText, manyValues } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { deleteAt, path } from '../http/requests.ts';
import { variableMap } from '../params/named-variable.ts';
import { exposureWarnings, hiddenParams, marksAny, sensitiveNames } from '../params/sensitive.ts';
import { fallbackWarnings } from '../params/shared-value.ts';
import { applyVariables } from './env-apply.ts';
import { diffVariables } from './env-diff.ts';
import { checkBranches, checkPromotion } from './preflight.ts';
import { findProject, projectOf, requireCustomEnvironment, teamQuery, type VercelCall, vercelOp } from './project.ts';
import { deploymentOutputs, redeployOp, redeployOutputs } from './redeploy.ts';
import { takenBackFrom } from './served.ts';
import { branchDefault, customEnvironment, everyBranch, targetOf, targets } from './target.ts';
import {
  adoptVariables,
  isAt,
  isCiphertext,
  isShared,
  keptAt,
  keyOf,
  type LiveVariables,
  labelOf,
  parseVariableKey,
  plaintextOf,
  resourceAt,
  sharedVariableError,
  targetsOf,
  type VariableLocation,
  type VariableRecord,
} from './variable.ts';
import { findVariable, listVariables, updateVariable, withCustomTarget } from './variable-requests.ts';

const sensitiveParam = z
  .union([z.boolean(), z.array(z.string())])
  .optional()
  .describe(
    'Variables to store as `sensitive` (unreadable in Vercel): `true` for all, or a list of names. Others, and public ones such as `NEXT_PUBLIC_*`, are stored as `encrypted`.',
  );

/** @throws LockkeeperError PARAM_INVALID for a name that the line does not write, and for target development. */
function checkSensitive(params: Params, target: string): void {
  if (marksAny(params) && target === 'development')
    throw invalid('Vercel has no sensitive variables for target development. Remove `sensitive`.');
}

/**
 * `vercel.env`: environment variables of one target, for one branch or all. After the run's last write, an existing deployment of the commit
 * is rebuilt (P8). Outputs become available when that deployment is ready.
 */
export const env: Op<LiveVariables> = {
  ...vercelOp,
  name: 'env',
  version: 1,
  params: z.strictObject({
    target: z
      .union([z.enum(targets), z.string().regex(/\$\{ctx\.[^}]*\}/)])
      .optional()
      .describe('Vercel target. Default: `production` in the production environment, otherwise `preview`.'),
    custom_environment: customEnvironment,
    sensitive: sensitiveParam,
    branch: value(z.string())
      .optional()
      .describe('Git branch, or `*` for all branches. Preview target only. Default: the current branch.'),
    values: variableMap.default({}).describe('Variable values by name.'),
  }),
  outputs: redeployOutputs,
  keyParams: ['target', 'branch'],
  effectForms: { addresses: ['env:*:*:*'], paths: ['values.*'] },
  nothingLive: Object.freeze(Object.create(null)),
  writesEnvironment: (params, _provider, context) => targetOf(params, context),
  hiddenParams,
  preflight: async (preflight, call) => [
    ...(await checkBranches(preflight, call)),
    ...(await checkPromotion(preflight, call)),
  ],
  diff: (params, reading) =>
    diffVariables(placesOf(params), manyValues(params, 'values'), sensitiveNames(params), reading.live),
  apply: applyVariables,
  lookup: (resource, call) => orAbsent(lookup(resource, call)),
  destroy: ({ id }, call) => deleteAt(call, path`/v9/projects/${projectOf(call)}/env/${id}`, teamQuery(call)),
  redeploy: { ...redeployOp, group: groupOf },
  served: async ({ key }, call) =>
    parseVariableKey(key)?.target === 'production'
      ? takenBackFrom(await findProject(call, projectOf(call), { rollbackInfo: true }), call)
      : undefined,
  listParams: ['target', 'branch'],
  adopt: adoptVariables,
  hasFallbacks: true,
  sharedSettingHint:
    'Remove `branch`, `target` and `custom_environment`, so that each pull request’s branch gets its own value.',

  defaults(params, context) {
    const target = targetOf(params, context);
    checkSensitive(params, target);
    return { values: {}, ...params, target, branch: branchDefault(params, target, context) };
  },

  /** Lists the variables, then fetches each value that the list returned encrypted, except `keep` values. */
  async read(params, call) {
    const values = manyValues(params, 'values');
    const placeFor = placesOf(params);
    const { target } = placeFor('');
    await requireCustomEnvironment(call, target);
    const names = values.map(([name]) => name);
    const listed = names.length === 0 ? [] : await listVariables(call, placeFor(''), names);
    const records: (VariableRecord | undefined)[] = [];
    while (records.length < values.length) {
      const batch = values.slice(records.length, records.length + parallelReads).map(([name, wanted]) => {
        const found = listed.find((record) => isAt(record, placeFor(name)));
        return found === undefined || wanted.kind === 'keep' ? found : withPlaintext(found, target, call);
      });
      records.push(...(await together(batch)));
    }
    const live: Record<string, VariableRecord> = Object.create(null);
    const resources: LiveResource[] = [];
    for (const [at, [name, wanted]] of values.entries()) {
      const record = records[at];
      if (record === undefined) continue;
      live[name] = record;
      resources.push(wanted.kind === 'keep' ? keptAt(record, placeFor(name)) : resourceAt(record, placeFor(name)));
    }
    const fallbacks = values.flatMap(([name, value]) => {
      const place = placeFor(name);
      const shared = listed.find(
        (record) => place.branch !== everyBranch && isAt(record, { ...place, branch: everyBranch }),
      );
      const fallback = shared && { text: plaintextOf(shared), isProduction: targetsOf(shared).includes('production') };
      return fallbackWarnings({ key: keyOf(place), label: labelOf(place), value }, name in live, fallback, call);
    });
    const warnings = [...exposureWarnings(params, 'Vercel'), ...fallbacks];
    return { resources, outputs: {}, live, ...(warnings.length > 0 && { warnings }) };
  },

  /** Captures a readable value for rollback, along with its type, which a write may change. */
  capture(key, { live }) {
    const record = live[parseVariableKey(key)?.name ?? ''];
    const secret = record && plaintextOf(record);
    return secret === undefined ? undefined : { secret, form: { type: record?.type ?? 'encrypted' } };
  },

  captureWritten(key, params) {
    const written = new Map(manyValues(params, 'values')).get(parseVariableKey(key)?.name ?? '');
    return written?.kind === 'known' ? { secret: String(written.value) } : undefined;
  },

  async restore(resource, { secret, form }, call) {
    const record = await findVariable(call, resource.id);
    if (record)
      await orAbsent(updateVariable(call, record, secret, form?.['type'] === 'plain' ? 'plain' : 'encrypted'));
  },

  async awaitExternal(params, call) {
    const target = keyText(params, 'target');
    if (target === 'development')
      throw invalid(
        'The development target has no deployments, so its URL and `deployment_id` outputs are unavailable.',
      );
    return deploymentOutputs(target, call);
  },

  /** Lists the target's variables that apply to the line's branch, excluding system variables. */
  async list(params, call) {
    const { target, branch } = placesOf(params)('');
    const filtered = await listVariables(call, { target, branch });
    // That a branch's list includes the variables for all branches is unverified (V24), so it counts only if it shows one.
    const isComplete =
      branch === everyBranch ||
      filtered.some((record) => isAt(record, { target, branch: everyBranch, name: record.key }));
    return (isComplete ? filtered : await listVariables(call, { target })).flatMap((record) => {
      const found = [everyBranch, branch]
        .map((each) => ({ target, branch: each, name: record.key }))
        .find((place) => isAt(record, place));
      return found === undefined || record.type === 'system' ? [] : [resourceAt(record, found)];
    });
  },
};

/** Returns a function that qualifies a variable name with the line's target and branch. */
function placesOf(params: ResolvedParams): (name: string) => VariableLocation {
  const target = keyText(params, 'target');
  const branch = keyText(params, 'branch') || everyBranch;
  if (branch.includes(':')) throw invalid('`branch` cannot contain a colon.');
  return (name) => ({ target, branch, name });
}

const parallelReads = 5;

async function withPlaintext(
  record: VariableRecord,
  target: string,
  call: VercelCall,
): Promise<VariableRecord | undefined> {
  return isCiphertext(record) ? fetchDecrypted(record.id, target, call) : record;
}

/** The single-variable endpoint returns plaintext but may omit the `decrypted` flag. */
async function fetchDecrypted(id: string, target: string, call: VercelCall): Promise<VariableRecord | undefined> {
  const record = await findVariable(call, id);
  return record && (await withCustomTarget(call, target, [{ ...record, decrypted: record.decrypted ?? true }]))[0];
}

/**
 * Looks a variable up by id, or by key for an intent. A variable whose name, target or branch has changed is marked `moved`, because
 * production may now use it.
 * @throws LockkeeperError PROVIDER_CONFLICT if it is shared with other environments and so must not be deleted.
 */
async function lookup(resource: Remembered, call: VercelCall): Promise<LiveResource | undefined> {
  const place = parseVariableKey(resource.key);
  if (place === undefined) return undefined;
  const filter = { ...place, unfiltered: place.target === 'production' };
  const listed =
    resource.id === undefined
      ? (await listVariables(call, filter, [place.name])).find((record) => isAt(record, place))
      : undefined;
  const record =
    resource.id === undefined
      ? listed && (await withPlaintext(listed, place.target, call))
      : await fetchDecrypted(resource.id, place.target, call);
  // A 404 may mean hidden rather than gone. The list throws in that case.
  if (record === undefined && resource.id !== undefined && place.target === 'production')
    await listVariables(call, filter, [place.name]);
  if (record === undefined) return undefined;
  if (isAt(record, place) && isShared(record)) throw sharedVariableError(place);
  return resourceAt(record, place);
}

/** Returns the redeploy group. The development target has no deployments. */
function groupOf(params: Params, context: ReleaseContext): string | undefined {
  const target = targetOf(params, context);
  return target === 'development' ? undefined : target;
}
