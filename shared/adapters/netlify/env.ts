import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import { PartlyApplied } from '../../model/op/partly-applied.ts';
import type {
  Applied,
  LiveResource,
  Outputs,
  Previous,
  Reading,
  Remembered,
  ResourceChange,
} from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { createdMeanwhile, writeNotShown } from '../http/write-errors.ts';
import { diffVariable } from '../params/named-variable.ts';
import { invalid, known } from '../params/param.ts';
import { fallbackWarnings } from '../params/shared-value.ts';
import { adopt, defaults, paramsSchema, plannedIn, redeployGroup, slotOf, writesEnvironment } from './params.ts';
import { deployOutputs, redeploy, redeployStatus } from './redeploy.ts';
import { provider, readSite } from './site.ts';
import { matchesBranch, parseKey, type Slot } from './slot.ts';
import {
  createVariables,
  deleteValue,
  readUnlessDeleted,
  readVariables,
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
    preview_url: { available: 'external', event: 'deploy', about: 'Permalink of the latest deploy.' },
    deploy_preview_url: {
      available: 'external',
      event: 'deploy',
      about: "Stable URL of the pull request's Deploy Preview; otherwise the permalink.",
    },
    deploy_id: { available: 'external', event: 'deploy', about: 'ID of the latest deploy.' },
  },
  keyParams: ['context', 'branch'],
  nothingLive: [],
  defaults,
  writesEnvironment,
  identity: async (call) => ({ site: (await readSite(call)).id }),
  // Scopes share variables: one could otherwise delete a variable while another adds its value.
  lockOn: () => 'site:env',
  read,
  diff,
  apply,
  lookup,
  destroy,
  capture,
  captureWritten,
  restore,
  awaitExternal,
  redeploy: { group: redeployGroup, run: redeploy, status: redeployStatus, outputs: deployOutputs },
  list,
  listParams: ['context', 'branch'],
  adopt,
};

async function read(params: ResolvedParams, call: OpCall): Promise<Reading<Live>> {
  const { site, variables } = await readVariables(call);
  const { context, branch } = slotOf(params);
  // A branch value takes precedence over the production value, and would get there without approval.
  if (context === 'branch' && site.productionBranch !== undefined && matchesBranch(branch, site.productionBranch))
    throw invalid(
      `Branch \`${branch}\` covers the Netlify site's production branch. Use another branch, or \`context: production\`.`,
    );
  const planned = plannedIn(params);
  const overrides = (slot: Slot): boolean =>
    context === 'branch' && !valueIn(variables, slot) && !!valueIn(variables, { ...slot, context: 'deploy-preview' });
  const warnings = planned.filter(overrides).flatMap(({ label, value }) => fallbackWarnings(label, value));
  return {
    resources: planned.flatMap((slot) => resourceIn(variables, slot) ?? []),
    outputs: {},
    live: variables,
    ...(warnings.length > 0 && { warnings }),
  };
}

function diff(params: ResolvedParams, { live }: Reading<Live>): ResourceChange[] {
  return plannedIn(params).map((slot) => {
    if (!valueIn(live, { ...slot, context: 'all' })) return diffVariable(slot, valueIn(live, slot));
    throw new LockkeeperError({
      code: 'PROVIDER_CONFLICT',
      message: `Netlify variable \`${slot.name}\` has one value for all deploy contexts, so a change could affect production.`,
      hint: 'Give it a different value for each deploy context at Netlify, then run `lockkeeper apply`.',
      details: { adapter: 'netlify', name: slot.name },
    });
  });
}

async function apply(
  params: ResolvedParams,
  reading: Reading<Live>,
  changes: readonly ResourceChange[],
  call: OpCall,
): Promise<Applied> {
  const writes = plannedIn(params)
    .filter(({ key }) => changes.some((change) => change.key === key && change.kind !== 'unchanged'))
    .map((slot) => ({ ...slot, text: known(slot.value, slot.path) }));
  const current = await readVariables(call);
  const creates = writes.filter((slot) => !valueIn(reading.live, slot));
  const taken = creates.find((slot) => valueIn(current.variables, slot));
  if (taken) throw createdMeanwhile(taken.label);
  const written = await writeValues(call, current, writes);
  const untouched = reading.resources.filter(({ key }) => !writes.some((slot) => slot.key === key));
  return { done: true, resources: [...untouched, ...written], created: creates.map(({ key }) => key), outputs: {} };
}

/** New names share one request. Each existing name needs its own. */
async function writeValues(
  call: OpCall,
  { site, variables }: SiteVariables,
  writes: readonly SlotWrite[],
): Promise<LiveResource[]> {
  const { fresh = [], existing = [] } = Object.groupBy(writes, ({ name }) =>
    variables.some(({ key }) => key === name) ? 'existing' : 'fresh',
  );
  const created = fresh.length === 0 ? [] : await createVariables(call, site, fresh);
  const written = fresh.map((slot) => requireWritten(created, slot));
  try {
    for (const slot of existing) written.push(requireWritten([await setValue(call, site, slot)], slot));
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

async function lookup({ key, id }: Remembered, call: OpCall): Promise<LiveResource | undefined> {
  const found = resourceIn((await readUnlessDeleted(call))?.variables ?? [], parseKey(key));
  return id === undefined || id === found?.id ? found : undefined;
}

async function destroy({ key }: LiveResource, call: OpCall): Promise<void> {
  const current = await readUnlessDeleted(call);
  if (current) await deleteValue(call, current, parseKey(key));
}

async function restore({ key }: LiveResource, { secret }: Previous, call: OpCall): Promise<void> {
  const site = await orAbsent(readSite(call));
  if (site) await setValue(call, site, { ...parseKey(key), text: secret });
}

function capture(key: string, { live }: Reading<Live>): Previous | undefined {
  const secret = valueIn(live, parseKey(key))?.text;
  return secret === undefined ? undefined : { secret };
}

function captureWritten(key: string, params: ResolvedParams): Previous | undefined {
  const { value } = plannedIn(params).find((slot) => slot.key === key) ?? {};
  return value?.kind === 'known' ? { secret: String(value.value) } : undefined;
}

async function list(params: ResolvedParams, call: OpCall): Promise<LiveResource[]> {
  const { variables } = await readVariables(call);
  return variables.flatMap(({ key }) => resourceIn(variables, slotOf(params, key)) ?? []);
}

async function awaitExternal(params: ResolvedParams, call: OpCall): Promise<Outputs | undefined> {
  const { context, branch } = slotOf(params);
  const group = redeployGroup({ context, branch }, call.context);
  if (group !== undefined) return deployOutputs(group, call);
  const message = `No Netlify deploy of this commit uses ${context === 'branch' ? `branch ${branch}` : `context ${context}`}, so the line has no outputs.`;
  throw new LockkeeperError({
    code: 'EXTERNAL_FAILED',
    message,
    hint: 'Take the output from a line for the current branch.',
  });
}
