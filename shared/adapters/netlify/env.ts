import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { PartlyApplied } from '../../model/op/partly-applied.ts';
import type { LiveResource, ResourceChange } from '../../model/op/resource.ts';
import { deployOutput, invalid, known } from '../../plan/params/param.ts';
import { createdMeanwhile, writeNotShown } from '../http/write-errors.ts';
import { warnThatCodeStays } from '../params/code-stays.ts';
import { changedAmong, diffVariable, type PlannedVariable } from '../params/named-variable.ts';
import { exposureWarnings, hiddenParams } from '../params/sensitive.ts';
import { type Fallback, fallbackWarnings } from '../params/shared-value.ts';
import { adopt, defaults, paramsSchema, plannedIn, redeployGroup, slotOf, writesEnvironment } from './params.ts';
import { deployOutputs, redeploy, redeployStatus } from './redeploy.ts';
import { provider, readSite } from './site.ts';
import { matchesBranch, parseKey, type Slot } from './slot.ts';
import {
  createVariables,
  deleteValue,
  readUnlessDeleted,
  readVariables,
  replaceWithSecret,
  resourceIn,
  type SiteVariables,
  type SlotWrite,
  setValue,
  type Variable,
  valueIn,
} from './variables.ts';

type Live = readonly Variable[];

/** `netlify.env`: the values of a site's variables in one deploy context. After the run's last write, an older deploy is rebuilt (P8). */
export const netlifyEnv: Op<Live> = {
  adapter: 'netlify',
  name: 'env',
  version: 1,
  credentials: [
    { variable: 'NETLIFY_AUTH_TOKEN', createAt: 'https://app.netlify.com/user/applications#personal-access-tokens' },
  ],
  baseUrl: { variable: 'NETLIFY_API_URL', default: 'https://api.netlify.com/api/v1' },
  provider,
  params: paramsSchema,
  outputs: {
    preview_url: deployOutput('Permalink of the latest deploy.'),
    deploy_preview_url: deployOutput("Stable URL of the pull request's Deploy Preview; otherwise the permalink."),
    deploy_id: deployOutput('ID of the latest deploy.'),
  },
  keyParams: ['context', 'branch'],
  effectForms: { addresses: ['env:*:*:*'], paths: ['values.*'] },
  hiddenParams,
  nothingLive: [],
  defaults,
  writesEnvironment,
  identity: async (call) => ({ site: (await readSite(call)).id }),
  // Scopes share variables: one could otherwise delete a variable while another adds its value.
  lockOn: () => 'site:env',
  redeploy: {
    group: redeployGroup,
    run: redeploy,
    params: ['cancel_early_build'],
    status: redeployStatus,
    outputs: deployOutputs,
  },
  preflight: warnThatCodeStays((commit, { provider }) => ({
    message: `A rollback sets the variables of Netlify site ${provider['site']}, but does not take its code back.`,
    hint: `At Netlify, publish the deploy of ${commit}. It has the variables that it was built with.`,
  })),
  listParams: ['context', 'branch'],
  adopt,
  hasFallbacks: true,
  sharedSettingHint: 'Remove `context` and `branch`, so that each pull request’s branch gets its own value.',

  async read(params, call) {
    const { site, variables } = await readVariables(call);
    const { context, branch } = slotOf(params);
    // A branch value takes precedence over the production value, and would get there without approval.
    if (context === 'branch' && site.productionBranch !== undefined && matchesBranch(branch, site.productionBranch))
      throw invalid(
        `Branch \`${branch}\` covers the Netlify site's production branch. Use another branch, or \`context: production\`.`,
      );
    const planned = plannedIn(params);
    const fallbacks = planned.flatMap((slot) =>
      fallbackWarnings(slot, valueIn(variables, slot) !== undefined, fallbackOf(variables, slot), call),
    );
    const warnings = [...exposureWarnings(params, 'Netlify'), ...fallbacks];
    const resources = planned.flatMap((slot) => resourceIn(variables, slot) ?? []);
    return { resources, outputs: {}, live: variables, ...(warnings.length > 0 && { warnings }) };
  },

  diff(params, { live }) {
    return plannedIn(params).map((slot) => {
      if (!valueIn(live, { ...slot, context: 'all' })) return diffSlot(live, slot);
      throw new LockkeeperError({
        code: 'PROVIDER_CONFLICT',
        message: `Netlify variable \`${slot.name}\` has one value for all deploy contexts, so a change could affect production.`,
        ...advised({ verb: 'apply', first: 'give it a different value for each deploy context at Netlify' }),
        details: { adapter: 'netlify', name: slot.name },
      });
    });
  },

  async apply(params, reading, changes, call) {
    const changed = changedAmong(plannedIn(params), changes);
    const writes = changed.map((slot) => ({ ...slot, text: known(slot.value, slot.path) }));
    const current = await readVariables(call);
    const creates = writes.filter((slot) => !valueIn(reading.live, slot));
    const taken = creates.find((slot) => valueIn(current.variables, slot));
    if (taken) throw createdMeanwhile(taken.label);
    const written = await writeValues(call, current, writes);
    const untouched = reading.resources.filter(({ key }) => !writes.some((slot) => slot.key === key));
    return { done: true, resources: [...untouched, ...written], created: creates.map(({ key }) => key), outputs: {} };
  },

  async lookup({ key, id }, call) {
    const found = resourceIn((await readUnlessDeleted(call))?.variables ?? [], parseKey(key));
    return id === undefined || id === found?.id ? found : undefined;
  },

  async destroy({ key }, call) {
    const current = await readUnlessDeleted(call);
    if (current) await deleteValue(call, current, parseKey(key));
  },

  capture(key, { live }) {
    const secret = valueIn(live, parseKey(key))?.text;
    return secret === undefined ? undefined : { secret };
  },

  captureWritten(key, params) {
    const { value } = plannedIn(params).find((slot) => slot.key === key) ?? {};
    return value?.kind === 'known' ? { secret: String(value.value) } : undefined;
  },

  async restore({ key }, { secret }, call) {
    const site = await orAbsent(readSite(call));
    if (site) await setValue(call, site, { ...parseKey(key), text: secret });
  },

  async awaitExternal(params, call) {
    const { context, branch } = slotOf(params);
    const group = redeployGroup({ context, branch }, call.context);
    if (group !== undefined) return deployOutputs(group, call);
    const message = `No Netlify deploy of this commit uses ${context === 'branch' ? `branch ${branch}` : `context ${context}`}, so the line has no outputs.`;
    const hint = 'Take the output from a line for the current branch.';
    throw new LockkeeperError({ code: 'EXTERNAL_FAILED', message, hint });
  },

  async list(params, call) {
    const { variables } = await readVariables(call);
    return variables.flatMap(({ key }) => resourceIn(variables, slotOf(params, key)) ?? []);
  },
};

/** A branch without a value of its own gets that of Deploy Previews or branch deploys. */
function fallbackOf(live: Live, slot: Slot): Fallback | undefined {
  const inContext = (context: string) => valueIn(live, { ...slot, context });
  const shared = slot.context === 'branch' ? (inContext('deploy-preview') ?? inContext('branch-deploy')) : undefined;
  if (shared === undefined || shared.text === '') return undefined;
  return {
    text: shared.text,
    isProduction: shared.text !== undefined && shared.text === inContext('production')?.text,
  };
}

/** The hash ignores `secret`, so that changing `sensitive` does not rewrite a value that is hidden already. */
function diffSlot(live: Live, slot: Slot & PlannedVariable): ResourceChange {
  const stored = valueIn(live, slot);
  const plain = diffVariable({ ...slot, secret: false }, stored);
  if (!needsConversion(live, slot)) return plain;
  const { kind, fields } = diffVariable(slot, stored);
  return { ...plain, kind, fields, label: `${slot.label}, made secret` };
}

/** New names share one request. Each existing name needs its own. */
async function writeValues(
  call: OpCall,
  live: SiteVariables,
  writes: readonly (SlotWrite & PlannedVariable)[],
): Promise<LiveResource[]> {
  const { site, variables } = live;
  const converted = writes.filter((slot) => needsConversion(variables, slot));
  const { fresh = [], existing = [] } = Object.groupBy(writes, ({ name }) =>
    variables.some(({ key }) => key === name) ? 'existing' : 'fresh',
  );
  const created = fresh.length === 0 ? [] : await createVariables(call, site, fresh);
  const written = fresh.map((slot) => requireWritten(created, slot));
  try {
    for (const slot of existing) {
      const variable = await (converted.includes(slot)
        ? replaceWithSecret(call, live, slot)
        : setValue(call, site, slot));
      written.push(requireWritten([variable], slot));
    }
  } catch (error) {
    throw error instanceof LockkeeperError && error.code === 'PROVIDER_AGAIN' && written.length > 0
      ? new PartlyApplied(error, written)
      : error;
  }
  return written;
}

function requireWritten(variables: Live, slot: Slot): LiveResource {
  const resource = resourceIn(variables, slot);
  if (!resource) throw writeNotShown(slot.label);
  return resource;
}

/**
 * At Netlify, "secret" is a permanent flag of the whole variable, and covers the values of every deploy context.
 * Whether writing the slot must also turn an existing variable into a secret.
 * @throws LockkeeperError PROVIDER_CONFLICT if that would hide values that the line does not manage.
 */
export function needsConversion(variables: readonly Variable[], slot: Slot & PlannedVariable): boolean {
  const variable = variables.find(({ key }) => key === slot.name);
  if (!slot.secret || slot.value.kind === 'keep' || !variable || variable.is_secret) return false;
  const own = valueIn(variables, slot);
  // mutation-point: netlify.convert-own-only
  if (variable.values.every(({ id }) => id === own?.id)) return true;
  throw new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Netlify variable \`${slot.name}\` also has readable values for other deploy contexts or branches. Making it secret would hide those for good.`,
    ...advised({ verb: 'apply', first: 'mark the variable as secret at Netlify, or leave it out of `sensitive`' }),
    details: { adapter: 'netlify', name: slot.name },
  });
}
