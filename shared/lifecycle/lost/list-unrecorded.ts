/** Asks the providers for resources that look like a pull request's and that no ledger has. Writes nothing. */
import { hasCode } from '../../errors/error.ts';
import type { ActiveLine, ProviderBlock } from '../../model/config/plan.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { Op } from '../../model/op/op.ts';
import type { MarkedResource } from '../../model/op/resource.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { contextOf, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { resolveSecretSet } from '../../secrets/secret-set.ts';
import { isAbandoned, readClaim } from '../../store/lease/claim.ts';
import { foreignText } from '../../text/quoted.ts';
import { loadPlan } from '../plan/load-plan.ts';
import { credentialVariables } from '../prepare/store-secrets.ts';

export type PreviewPlace = Pick<RunTarget, 'repository' | 'plan' | 'environment'>;

export interface Unrecorded {
  /** The plan's first line with the resource's op and provider settings. */
  readonly line: ActiveLine;
  readonly identity: Identity;
  readonly resource: MarkedResource;
  /** According to its mark, or else its name. */
  readonly pullRequest: number;
}

/**
 * Looks in the accounts that the default branch's plan uses.
 * @param leased a scope whose lease the caller holds. Its own claims do not count.
 */
export async function listUnrecorded(ports: Ports, place: PreviewPlace, leased?: string): Promise<Unrecorded[]> {
  const commit = await ports.codeHost.defaultTip(place.repository);
  if (commit === undefined) return [];
  // Any pull request gives the same accounts.
  const example = { ...place, commit, scope: 'pr-1', pullRequest: 1, branch: 'preview' };
  const found: Unrecorded[] = [];
  for (const line of await listingLines(ports, example))
    for (const one of await listPreviewResources(ports, example, line))
      if (!(await isHeld(ports, one.identity, leased))) found.push(one);
  return found;
}

const listsAccount = (op: Op): boolean => op.listMarked !== undefined || op.listParams?.length === 0;

/** One line for each op and provider block. */
async function listingLines(ports: Ports, example: RunTarget): Promise<ActiveLine[]> {
  const codeHost = { ...ports.codeHost, pullRequest: async () => undefined };
  const { lines } = await loadPlan({ ...ports, codeHost }, example).catch((error: unknown) => {
    if (hasCode(error, 'PLAN_MISSING', 'ENV_UNKNOWN')) return { lines: [] };
    throw error;
  });
  const listing = lines.filter((line) => listsAccount(opOf(ports, line)));
  const groups = Map.groupBy(listing, ({ adapter, op, provider }) => JSON.stringify([adapter, op, provider]));
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

async function listPreviewResources(ports: Ports, example: RunTarget, line: ActiveLine): Promise<Unrecorded[]> {
  const op = opOf(ports, line);
  const variables = credentialVariables(ports, [line]);
  const { credentials } = await resolveSecretSet(ports.secrets, example.environment, [], variables, ports.redactor);
  const provider = line.provider as ProviderBlock;
  const context = contextOf(example);
  const bound = ports.bindOp(op, { line: line.id, credentials, provider, context, guard: readOnlyGuard });
  const call = { ...bound, identity: await op.identity(bound) };
  const resources: readonly MarkedResource[] = (await (op.listMarked?.(call) ?? op.list?.({}, call))) ?? [];
  return resources.flatMap((resource) => {
    const number = /(?<![a-z0-9])pr-([1-9]\d{0,8})(?![a-z0-9])/i.exec(resource.mark ?? resource.key)?.[1];
    if (number === undefined) return [];
    const identity = { adapter: op.adapter, account: call.identity, key: resource.key };
    const label = foreignText(ports.redactor.mask(resource.label));
    return { line, identity, resource: { ...resource, label }, pullRequest: Number(number) };
  });
}

async function isHeld(ports: Ports, identity: Identity, leased: string | undefined): Promise<boolean> {
  const claim = await readClaim(ports, identity);
  if (!claim) return false;
  return Boolean(claim.users?.length) || (claim.scope !== leased && !(await isAbandoned(ports, claim, identity)));
}
