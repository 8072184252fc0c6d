/** The sweep's part of P13. It only announces expiry and starts checks: each run decides again under its lease. */

import { isDeepStrictEqual } from 'node:util';
import { startPreviewCheck } from '../../lifecycle/control/preview-check.ts';
import type { Policy } from '../../model/config/policy.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { isSkippedForPaths, isWithheld } from '../../model/run/preview-state.ts';
import { runAddress } from '../../model/run/run.ts';
import { scopeName } from '../../plan/scope.ts';
import { exclusionOf, pathRules, previewLimits } from '../../policy/previews.ts';
import type { PullRequest, Repository, RepositoryState } from '../../ports/code-host.ts';
import { announceExpiry } from '../../reporting/publish/github/announce-expiry.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { livePreviews } from '../../store/ledger/head.ts';
import { hasPlace, readOccupancy, readPlaces } from '../../store/previews/places.ts';
import { readPreviewContents } from '../../store/previews/preview-contents.ts';
import {
  forgetPreview,
  listPreviews,
  type PreviewRecord,
  type PreviewTarget,
  savePreview,
} from '../../store/previews/preview-record.ts';
import { prefetchForStep } from '../../store/repositories/prefetch.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { scopeKey } from '../../table/keys.ts';
import { findPolicy } from '../requests/policy.ts';
import { planOfScope } from '../requests/stored-plans.ts';
import { type OpenPreview, reviewActivePreview } from './active-preview.ts';
import { logFailure } from './clean-up.ts';

/** A younger record may belong to a pull request that was opened after GitHub listed them. */
const minRecordAgeMs = 10 * 60_000;

/**
 * Expires idle previews, starts queued ones, and makes up for lost label and draft events.
 * @param mayBeLimited false if the policy is known to have neither `previews` nor `paths`.
 */
export async function tendPreviews(ports: Ports, state: RepositoryState, mayBeLimited: boolean): Promise<void> {
  const { repository, pulls } = state;
  if (pulls.length === 0 && !mayBeLimited) return;
  const records = await listPreviews(ports.table, repository.id);
  const isOpen = ({ target }: PreviewRecord): boolean => pulls.some(({ number }) => number === target.pullRequest);
  for (const record of records) {
    const isOld = record.activeAt < ports.clock.now() - minRecordAgeMs;
    if (isOld && !isOpen(record) && record.preview.state !== 'queued') await forgetPreview(ports, record);
  }
  const live = mayBeLimited && pulls.length > 0 ? await livePreviews(ports.table, repository.id) : [];
  if (live.length === 0 && !records.some(isOpen)) return;
  const { policy } = await findPolicy((await prefetchForStep(ports, { repository })).state, repository);
  if (!policy) return;
  const recorded = records.map(({ target }) => runAddress(target));
  const limited = live.filter(({ environment }) => policy.environments[environment]?.previews);
  const addresses = new Map([...recorded, ...limited].map((address) => [scopeKey(address), address]));
  const open = await openPullRequests(ports, state, policy);
  for (const [environment, some] of Map.groupBy(addresses.values(), (address) => address.environment)) {
    if (await findActiveFreeze(ports, { repository, environment, settings: {} })) continue;
    for (const address of some) {
      const pull = open.get(address.scope);
      if (!pull) continue;
      await logFailure(ports, { ...address }, async () => {
        const known = records.find(({ target }) => scopeKey(runAddress(target)) === scopeKey(address));
        const listed = policy.plans.find(({ name }) => name === address.plan);
        const { name, path } = listed ?? known?.target.plan ?? (await planOfScope(ports, policy.plans, address));
        const target = { repository, plan: { name, path }, environment, scope: address.scope, ...headOf(pull) };
        const preview = { policy, plan: listed, pull, target, known };
        if (await (isWithheld(known?.preview) ? isOutdated(ports, preview, known) : tendActive(ports, preview)))
          await startCheck(ports, target);
      });
    }
    if (records.some(({ target, preview }) => target.environment === environment && preview.state === 'queued'))
      await startQueued(ports, repository, environment, policy, open);
  }
}

const headOf = ({ number, head }: PullRequest): Pick<PreviewTarget, 'pullRequest' | 'commit' | 'branch'> => ({
  pullRequest: number,
  commit: head.sha,
  branch: head.branch,
});

/** Duplicates of one sweep start one run. */
const startCheck = (ports: Ports, target: PreviewTarget): Promise<void> =>
  startPreviewCheck(ports, `preview#${target.repository.id}#${Math.floor(ports.clock.now() / 60_000)}`, target);

/** By scope. The sweep's own listing has no labels, which would make it ten times as expensive for every repository. */
async function openPullRequests(
  { codeHost }: Ports,
  { repository, pulls }: RepositoryState,
  { environments }: Policy,
): Promise<ReadonlyMap<string, PullRequest>> {
  const needsLabels = Object.values(environments).some(
    ({ previews }) => previews?.label !== undefined || previews?.drafts === false,
  );
  const listed = needsLabels ? ((await codeHost.inventory?.pullRequests(repository)) ?? []) : pulls;
  const scopeOf = ({ number }: PullRequest): string => scopeName({ pullRequest: number, branch: '', ...repository });
  return new Map(listed.filter(({ head }) => !head.fork).map((pull) => [scopeOf(pull), pull]));
}

/** Whether the reason to withhold a preview has changed, or its removal was left unfinished. */
async function isOutdated(ports: Ports, open: OpenPreview, known: PreviewRecord): Promise<boolean> {
  const { policy, plan, pull, target } = open;
  const { preview, paths, removed } = known;
  const excluded = exclusionOf(previewLimits(policy, target.environment), pull);
  const isSkipped = preview.state === 'skipped';
  if (isSkipped && paths !== pathRules(plan, pull)) return true;
  if (!isSkippedForPaths(preview) && (excluded ? !isDeepStrictEqual(excluded, preview) : isSkipped)) return true;
  if (!removed) return false;
  const { head, exists } = await readPreviewContents(ports.table, policy, target);
  if (!head || !exists) return false;
  // The removal may be waiting for a manual step, or for the sweep to repeat it.
  const removal = head.tombstone && (await readIntactRun(ports.table, head.tombstone.run));
  return !removal || (hasEnded(removal) && removal.timers.resumeAt === undefined);
}

/** Keeps the announced expiry up to date. Returns whether the preview is to be removed. */
async function tendActive(ports: Ports, open: OpenPreview): Promise<boolean> {
  const next = await reviewActivePreview(ports, open);
  if (typeof next === 'string') return next === 'remove';
  const { known } = open;
  // The comment comes first: a preview is removed only at a date that it has shown.
  if (!isDeepStrictEqual([next.preview, next.warned], [known?.preview ?? { state: 'active' }, known?.warned]))
    await announceExpiry(ports, next);
  await savePreview(ports, known, next);
  return false;
}

/** The check of a closed pull request leaves the queue. */
async function startQueued(
  ports: Ports,
  repository: Repository,
  environment: string,
  policy: Policy,
  open: ReadonlyMap<string, PullRequest>,
): Promise<void> {
  const { max = Number.POSITIVE_INFINITY } = previewLimits(policy, environment);
  const places = await readPlaces(ports.table, repository.id, environment);
  const now = await readOccupancy(ports.table, repository.id, environment, places);
  for (const { target, preview } of now.records) {
    if (preview.state !== 'queued' || (preview.max === max && !hasPlace(now, target.scope, max))) continue;
    const pull = open.get(target.scope);
    const { name, path } = policy.plans.find((plan) => plan.name === target.plan.name) ?? target.plan;
    await startCheck(ports, { ...target, repository, plan: { name, path }, ...(pull && headOf(pull)) });
  }
}
