/** What a scheduled job should do about an open pull request's active preview (P13). */
import { isDeepStrictEqual } from 'node:util';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy, PolicyPlan } from '../../model/config/policy.ts';
import { isAwaitingApproval } from '../../model/phase/phase.ts';
import { isSkippedForPaths, type SkippedPreview } from '../../model/run/preview-state.ts';
import { needsNoApprover, type Run } from '../../model/run/run.ts';
import {
  exclusionOf,
  exclusionRules,
  exclusionsOf,
  pathRules,
  previewLimits,
  warningMs,
} from '../../policy/previews.ts';
import { nextOpening } from '../../policy/windows.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Head } from '../../store/ledger/head.ts';
import { readPreviewContents, unconcerned } from '../../store/previews/preview-contents.ts';
import {
  expiryOf,
  isIdle,
  type PreviewRecord,
  type PreviewTarget,
  type StoredPreview,
} from '../../store/previews/preview-record.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';

type ReviewPorts = Pick<Ports, 'table' | 'clock' | 'codeHost'>;

export interface OpenPreview {
  readonly policy: Policy;
  /** Undefined if the policy no longer lists it. */
  readonly plan: PolicyPlan | undefined;
  readonly pull: PullRequest;
  /** At the pull request's head. */
  readonly target: PreviewTarget;
  readonly known: StoredPreview | undefined;
}

/** Writes nothing. Returns the record to save if its expiry or unmet rules have changed. */
export async function reviewActivePreview(
  ports: ReviewPorts,
  open: OpenPreview,
): Promise<PreviewRecord | 'remove' | 'unchanged'> {
  const { policy, pull, target, known } = open;
  const now = ports.clock.now();
  const limits = previewLimits(policy, target.environment);
  // A preview from before a new label or draft rule stays until its next push.
  const isExcluded = exclusionOf(limits, pull) !== undefined && known?.rules === exclusionRules(limits);
  const isDue = known !== undefined && isIdle(known, target.commit, limits.idleMs, now);
  const threats = { idleMs: limits.idleMs, unmet: await unmetRules(ports, open) };
  if (known && !isExcluded && !isDue && isUpToDate(known, nextRecord(open, undefined, threats, now)))
    return 'unchanged';
  const { head, exists, isProtected } = await readPreviewContents(ports.table, policy, target);
  // The windows may have changed since the run began to wait.
  const startsAt = limits.idleMs === undefined ? undefined : await startOfWaitingRun(ports, head);
  if (!isProtected && (isExcluded || (isDue && exists && startsAt === undefined))) return 'remove';
  const next = nextRecord(open, head, isProtected ? { unmet: [] } : { ...threats, startsAt }, now);
  return !exists || (known && isUpToDate(known, next)) ? 'unchanged' : next;
}

/** The rules for which a push or retry would remove the preview. Compares with `paths` only after a change. */
async function unmetRules(
  ports: ReviewPorts,
  { policy, plan, pull, target, known }: OpenPreview,
): Promise<SkippedPreview[]> {
  const isCompared = known?.paths === pathRules(plan, pull) && known?.target.commit === target.commit;
  const announced = known?.preview.state === 'active' ? known.preview.unmet : undefined;
  const paths = isCompared ? announced?.find(isSkippedForPaths) : await unconcerned(ports, plan, target, pull);
  return [...exclusionsOf(previewLimits(policy, target.environment), pull), ...(paths ? [paths] : [])];
}

const isUpToDate = ({ version: _version, ...known }: StoredPreview, next: PreviewRecord): boolean =>
  isDeepStrictEqual(known, next);

interface Threats {
  /** Undefined if the preview does not expire. */
  readonly idleMs?: number | undefined;
  readonly unmet: readonly SkippedPreview[];
  /** When a run that waits for the release window starts. The preview idles only from then on. */
  readonly startsAt?: number | undefined;
}

function nextRecord(
  { policy, plan, pull, target, known }: OpenPreview,
  head: Head | undefined,
  { idleMs, unmet, startsAt = 0 }: Threats,
  now: number,
): PreviewRecord {
  const limits = previewLimits(policy, target.environment);
  const applied = head?.history.at(-1);
  const last = known
    ? { commit: known.target.commit, at: known.activeAt }
    : applied && { commit: applied.sha, at: Date.parse(applied.at) };
  // A push counts even if it started no run.
  const activeAt = Math.max(startsAt, last?.commit === target.commit ? last.at : now);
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

/** When the scope's run that waits only for a release window can start, in epoch ms. Undefined if none waits. */
async function startOfWaitingRun(
  { table, clock }: Pick<Ports, 'table' | 'clock'>,
  head: Head | undefined,
): Promise<number | undefined> {
  for (const id of head?.openRuns ?? []) {
    const run = await readIntactRun(table, id);
    const windows = run && waitsOnlyForWindow(run, clock.now()) ? run.settings.windows : undefined;
    if (windows) return nextOpening(Object.values(windows), clock.now());
  }
  return undefined;
}

function waitsOnlyForWindow(run: Run, now: number): boolean {
  if (!isAwaitingApproval(run) || run.approval.request.expiresAt <= now) return false;
  const { partial, request } = run.approval;
  return needsNoApprover(run) || (partial?.q === request.q && partial.by.length >= partial.required);
}
