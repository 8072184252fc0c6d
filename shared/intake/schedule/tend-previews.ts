/** The sweep's part of P13. It only announces expiry and starts checks: each run decides again under its lease. */

import { isDeepStrictEqual } from 'node:util';
import { definedFields } from '../../json/defined-fields.ts';
import { startPreviewCheck } from '../../lifecycle/control/preview-check.ts';
import type { Policy, PolicyPlan } from '../../model/config/policy.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { isSkippedForPaths, isWithheld, type SkippedPreview } from '../../model/run/preview-state.ts';
import { runAddress } from '../../model/run/run-scope.ts';
import { scopeName } from '../../plan/scope.ts';
import {
  exclusionOf,
  exclusionRules,
  exclusionsOf,
  pathRules,
  previewLimits,
  warningMs,
} from '../../policy/previews.ts';
import type { PullRequest, Repository, RepositoryState } from '../../ports/code-host.ts';
import { announceExpiry } from '../../reporting/publish/announce-expiry.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { type Head, livePreviews } from '../../store/ledger/head.ts';
import { hasPlace, readOccupancy, readPlaces } from '../../store/previews/places.ts';
import { readPreviewContents } from '../../store/previews/preview-contents.ts';
import {
  expiryOf,
  forgetPreview,
  isIdle,
  listPreviews,
  type PreviewRecord,
  type PreviewTarget,
  type StoredPreview,
  savePreview,
} from '../../store/previews/preview-record.ts';
import { unconcerned } from '../../store/previews/unconcerned.ts';
import { prefetchForStep } from '../../store/repositories/prefetch.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { scopeKey } from '../../table/keys.ts';
import { findPolicy } from '../requests/policy.ts';
import { planOfScope } from '../requests/stored-plans.ts';
import { logFailure } from './clean-up.ts';

/** A younger record may belong to a pull request that was opened after GitHub listed them. */
const minRecordAgeMs = 10 * 60_000;

interface OpenPreview {
  readonly policy: Policy;
  /** Undefined if the policy no longer lists it. */
  readonly plan: PolicyPlan | undefined;
  readonly pull: PullRequest;
  /** At the pull request's head. */
  readonly target: PreviewTarget;
  readonly known: StoredPreview | undefined;
}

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
  const removal = head.tombstone && (await readRun(ports.table, head.tombstone.run));
  return !removal || (hasEnded(removal) && removal.timers.resumeAt === undefined);
}

/** Keeps the announced expiry up to date. Returns whether the preview is to be removed. */
async function tendActive(ports: Ports, open: OpenPreview): Promise<boolean> {
  const { policy, pull, target, known } = open;
  const now = ports.clock.now();
  const limits = previewLimits(policy, target.environment);
  // A preview from before a new label or draft rule stays until its next push.
  const isExcluded = exclusionOf(limits, pull) !== undefined && known?.rules === exclusionRules(limits);
  const isDue = known !== undefined && isIdle(known, target.commit, limits.idleMs, now);
  const threats = { idleMs: limits.idleMs, unmet: await unmetRules(ports, open) };
  if (known && !isExcluded && !isDue && isUpToDate(known, nextRecord(open, undefined, threats, now))) return false;
  const { head, exists, isProtected } = await readPreviewContents(ports.table, policy, target);
  if (!isProtected && (isExcluded || (isDue && exists))) return true;
  const next = nextRecord(open, head, isProtected ? { unmet: [] } : threats, now);
  if (!exists || (known && isUpToDate(known, next))) return false;
  // The comment comes first: a preview is removed only at a date that it has shown.
  if (!isDeepStrictEqual([next.preview, next.warned], [known?.preview ?? { state: 'active' }, known?.warned]))
    await announceExpiry(ports, next);
  await savePreview(ports, known, next);
  return false;
}

/** The rules for which a push or retry would remove the preview. Compares with `paths` only after a change. */
async function unmetRules(ports: Ports, { policy, plan, pull, target, known }: OpenPreview): Promise<SkippedPreview[]> {
  const isCompared = known?.paths === pathRules(plan, pull) && known?.target.commit === target.commit;
  const announced = known?.preview.state === 'active' ? known.preview.unmet : undefined;
  const paths = isCompared ? announced?.find(isSkippedForPaths) : await unconcerned(ports, plan, target, pull);
  return [...exclusionsOf(previewLimits(policy, target.environment), pull), ...(paths ? [paths] : [])];
}

const isUpToDate = ({ version: _version, ...known }: StoredPreview, next: PreviewRecord): boolean =>
  isDeepStrictEqual(known, next);

/** `idleMs` is undefined if the preview does not expire. */
function nextRecord(
  { policy, plan, pull, target, known }: OpenPreview,
  head: Head | undefined,
  { idleMs, unmet }: { readonly idleMs?: number | undefined; readonly unmet: readonly SkippedPreview[] },
  now: number,
): PreviewRecord {
  const limits = previewLimits(policy, target.environment);
  const applied = head?.history.at(-1);
  const last = known
    ? { commit: known.target.commit, at: known.activeAt }
    : applied && { commit: applied.sha, at: Date.parse(applied.at) };
  // A push counts even if it started no run.
  const activeAt = last?.commit === target.commit ? last.at : now;
  const expiresAt = idleMs === undefined ? undefined : expiryOf(known, activeAt, idleMs, now);
  const isSoon = idleMs !== undefined && Date.parse(expiresAt ?? '') - warningMs(idleMs) <= now;
  return {
    target,
    preview: {
      state: 'active',
      ...definedFields({ expiresAt, fresh: known?.removed }),
      ...(unmet.length > 0 && { unmet }),
    },
    activeAt,
    ...definedFields({
      run: known?.run ?? head?.settled?.run,
      rules: exclusionOf(limits, pull) ? known?.rules : exclusionRules(limits),
      paths: pathRules(plan, pull),
      removed: known?.removed,
      idleMs,
    }),
    ...(isSoon && { warned: true }),
  };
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
