/**
 * A deploy keeps the values it was built with, so a write needs a newer build (P8). All times come from Netlify, so a retry finds the build
 * that an interrupted attempt started. The redeploy group is the line's deploy context.
 */

import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { Params } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { RedeployStatus } from '../../model/op/kinds.ts';
import type { Outputs, Remembered } from '../../model/op/resource.ts';
import { path } from '../http/requests.ts';
import { readSite } from './site.ts';
import { parseKey } from './slot.ts';
import { readUnlessDeleted, resourceIn } from './variables.ts';

const deploy = z.object({
  id: z.string().min(1),
  /** The site's name. */
  name: z.string(),
  state: z.string(),
  context: z.string().nullish(),
  commit_ref: z.string().nullish(),
  review_id: z.number().nullish(),
  title: z.string().nullish(),
  skipped: z.boolean().nullish(),
  error_message: z.string().nullish(),
  created_at: z.iso.datetime({ offset: true }).transform(Date.parse),
});
type Deploy = z.infer<typeof deploy>;

const rebuildTitle = 'Lockkeeper: rebuild with new variables';

const isFailed = ({ state }: Deploy): boolean => state === 'error' || state === 'rejected';
const isRunning = (one: Deploy): boolean => one.state !== 'ready' && !isFailed(one) && !isSkipped(one);
/** Netlify reports a build that the ignore command canceled as an error. */
const isSkipped = ({ skipped, error_message }: Deploy): boolean =>
  skipped === true || /no content change/i.test(error_message ?? '');

interface Deploys {
  readonly all: readonly Deploy[];
  /** The newest deploy that was not skipped. Rebuilding any other would publish older code. */
  readonly current: Deploy | undefined;
  readonly hasCommit: boolean;
}

/** Only the newest deploys matter, so one page, filtered by the server, is enough however busy the site is. */
async function readDeploys(call: OpCall, group: string): Promise<Deploys> {
  const { branch, sha, pullRequest } = call.context;
  const query = { ...(group === 'production' ? { production: true } : { branch }), per_page: 100 };
  const headers = call.simulated ? { 'x-simulated-push': `${sha}#${pullRequest ?? ''}` } : {};
  const target = path`/sites/${call.identity['site'] ?? ''}/deploys`;
  const listed = await call.http.send({ method: 'GET', path: target, query, headers, answer: z.array(deploy) });
  // A pull request from a fork can have the same branch name, and must never be built with our values.
  const ours = listed.filter(
    (one) => one.context !== 'deploy-preview' || one.review_id === pullRequest || one.commit_ref === sha,
  );
  const branchContext = ours.some(({ context }) => context === 'deploy-preview') ? 'deploy-preview' : 'branch-deploy';
  const all = ours
    .filter(({ context }) => context === (group === 'branch' ? branchContext : group))
    .sort((a, b) => b.created_at - a.created_at);
  return { all, current: all.find((one) => !isSkipped(one)), hasCommit: all.some((one) => one.commit_ref === sha) };
}

/** Rebuilding it would publish the code that the rollback is meant to remove, even over a rollback at Netlify. */
const isNewerCode = (current: Deploy | undefined, { rollsBack, context }: OpCall): boolean =>
  rollsBack === true && current?.commit_ref !== context.sha;

/** Epoch ms; undefined if every value is gone. */
async function lastWrite(written: readonly Remembered[], call: OpCall): Promise<number | undefined> {
  const variables = written.some(({ changedAt }) => changedAt === undefined)
    ? ((await readUnlessDeleted(call))?.variables ?? [])
    : [];
  const times = written.flatMap(
    ({ key, changedAt }) => changedAt ?? resourceIn(variables, parseKey(key))?.changedAt ?? [],
  );
  return times.length === 0 ? undefined : Math.max(...times);
}

export async function redeployStatus(
  written: readonly Remembered[],
  group: string,
  call: OpCall,
): Promise<RedeployStatus> {
  const since = await lastWrite(written, call);
  const deploys = since === undefined ? undefined : await orAbsent(readDeploys(call, group));
  if (since === undefined || !deploys) return 'deployed';
  const { all, current, hasCommit } = deploys;
  if (current?.state === 'ready' && current.created_at > since) return 'deployed';
  if (isNewerCode(current, call)) return 'unbuilt';
  if (!hasCommit) return all.length === 0 ? 'undeployed' : 'pending';
  if (!current || isFailed(current)) return 'unbuilt';
  return current.created_at > since ? 'pending' : 'outdated';
}

/** @throws LockkeeperError EXTERNAL_FAILED if the outdated deploy cannot be rebuilt. */
export async function redeploy(
  written: readonly Remembered[],
  group: string,
  call: OpCall,
  params: Params = {},
): Promise<boolean> {
  const since = await lastWrite(written, call);
  const { all = [], current, hasCommit } = (await orAbsent(readDeploys(call, group))) ?? {};
  if (since === undefined || !hasCommit || !current || isFailed(current) || isNewerCode(current, call)) return false;
  const isOutdated = current.created_at <= since;
  if (isOutdated && all.some((one) => one.created_at > since && one.title === rebuildTitle))
    throw rebuildIgnored(current);
  if (isOutdated) await rebuild(current, call);
  // The rebuild comes first: after a crash, a canceled build without a successor would look like a failed one.
  if (params['cancel_early_build'] === true)
    for (const early of all.filter((one) => one.created_at <= since && isRunning(one))) await cancel(early, call);
  return isOutdated || current.title === rebuildTitle;
}

/** Netlify may refuse because the build has just ended. */
async function cancel({ id }: Deploy, call: OpCall): Promise<void> {
  try {
    await call.http.send({ method: 'POST', path: path`/deploys/${id}/cancel`, answer: z.unknown() });
  } catch (error) {
    const refusals = ['PROVIDER_INVALID', 'PROVIDER_CONFLICT', 'PROVIDER_NOT_FOUND'];
    if (!(error instanceof LockkeeperError && refusals.includes(error.code))) throw error;
  }
}

/** A build request that names no pull request and no other branch goes to production. */
async function rebuild(outdated: Deploy, call: OpCall): Promise<void> {
  const { id, productionBranch } = await readSite(call);
  const { context, commit_ref, review_id } = outdated;
  const { branch } = call.context;
  if (!commit_ref) throw notRebuilt(outdated, 'it was not built from git');
  if (context !== 'production' && !review_id && branch === productionBranch)
    throw notRebuilt(outdated, 'a rebuild of its branch would go to production');
  const where = context === 'production' ? {} : { branch, review_id: review_id ?? undefined };
  const query = { ...where, commit_sha: commit_ref, title: rebuildTitle };
  await call.http.send({ method: 'POST', path: path`/sites/${id}/builds`, query, answer: z.object({}) });
}

const deployError = ({ id }: Deploy, problem: string): LockkeeperError =>
  new LockkeeperError({
    code: 'EXTERNAL_FAILED',
    message: `Netlify deploy ${id} ${problem}.`,
    ...advised({ verb: 'retry', first: 'deploy again at Netlify' }),
    details: { adapter: 'netlify', deployment: id },
  });
const notRebuilt = (outdated: Deploy, reason: string): LockkeeperError =>
  deployError(outdated, `still has the old variables, because ${reason}`);

/** The usual `git diff` command cancels every build of the same commit, also from the dashboard. Only build hooks are exempt. */
const rebuildIgnored = ({ id }: Deploy): LockkeeperError =>
  new LockkeeperError({
    code: 'EXTERNAL_FAILED',
    message: `Netlify deploy ${id} still has the old variables, because the site’s \`ignore\` command canceled its rebuild.`,
    ...advised('Make that command exit 1 when CACHED_COMMIT_REF equals COMMIT_REF, and push.', {
      verb: 'retry',
      when: 'Alternatively',
      first: 'build the branch through a build hook',
    }),
    details: { adapter: 'netlify', deployment: id },
  });

/** @throws LockkeeperError EXTERNAL_FAILED for a failed build, BUILD_SKIPPED when no deploy serves the commit. */
export async function deployOutputs(group: string, call: OpCall): Promise<Outputs | undefined> {
  const { all, current: newest, hasCommit } = await readDeploys(call, group);
  if (!hasCommit && !call.rollsBack) return undefined;
  const current = isNewerCode(newest, call) ? servedAt(all, call.context.sha) : newest;
  if (!current)
    throw new LockkeeperError({
      code: 'BUILD_SKIPPED',
      message: `Netlify skipped the build of ${call.context.sha.slice(0, 7)}, and there is no earlier deploy.`,
    });
  if (isFailed(current)) throw deployError(current, `ended in state ${current.state}`);
  if (current.state !== 'ready') return undefined;
  const { id, name, review_id } = current;
  const url = (prefix: string): string => `https://${prefix}--${name}.netlify.app`;
  const deploy_preview_url = url(review_id ? `deploy-preview-${review_id}` : id);
  return { deploy_id: id, preview_url: url(id), deploy_preview_url };
}

/** The commit's deploy or, if Netlify skipped it, the one before. @param all newest first. */
function servedAt(all: readonly Deploy[], sha: string): Deploy | undefined {
  const at = all.findIndex(({ commit_ref }) => commit_ref === sha);
  return at < 0 ? undefined : all.slice(at).find((one) => one.state === 'ready' && !isSkipped(one));
}
