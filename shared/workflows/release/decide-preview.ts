/** Decides whether a pull request gets its preview (P13). Call it under the scope's lease. */

import { isDeepStrictEqual } from 'node:util';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy, PolicyPlan } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isWithheld, type WithheldPreview } from '../../model/run/preview-state.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { isExcludedBot } from '../../policy/policy.ts';
import {
  activityAt,
  exclusionOf,
  exclusionRules,
  exclusionsOf,
  pathRules,
  previewLimits,
} from '../../policy/previews.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { takePlace } from '../../store/previews/places.ts';
import { type PreviewContents, unconcerned } from '../../store/previews/preview-contents.ts';
import { expiryOf, isIdle, type PreviewRecord, previewTarget } from '../../store/previews/preview-record.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { isoTime } from '../../time/timestamps.ts';

export interface PreviewFacts {
  readonly run: Run;
  readonly policy: Policy;
  readonly pull: PullRequest;
  readonly contents: PreviewContents;
  readonly known: PreviewRecord | undefined;
  /** The records of all the pull request's plans in this environment. */
  readonly siblings: readonly PreviewRecord[];
}

/** Only a preview check ends as `unchanged`, or as `obsolete` if a push would start no run in its scope. */
export type PreviewDecision = PreviewRecord | 'unchanged' | 'obsolete';

export async function decidePreview(ports: Ports, facts: PreviewFacts): Promise<PreviewDecision> {
  const { run, known, contents } = facts;
  // A check that has decided, and is repeated after a crash or a wait, goes on like any other run.
  const isCheck = hasPurpose(run, 'preview-check') && known?.run !== run.id && run.kind !== 'apply';
  if (!isCheck) return recordOf(ports, facts, await whyWithheld(ports, facts));
  if (!contents.exists && !planOf(facts)) return 'obsolete';
  if (known ? known.preview.state === 'active' : contents.exists) {
    const withheld = contents.isProtected ? undefined : await whyRemoved(ports, facts);
    return withheld ? recordOf(ports, facts, withheld) : 'unchanged';
  }
  if (!contents.exists && !(await startsOnPush(ports, facts))) return 'obsolete';
  const record = recordOf(ports, facts, await whyWithheld(ports, facts));
  const decided = ({ preview, rules, paths, target }: PreviewRecord): unknown[] => [
    preview,
    rules,
    paths,
    target.commit,
  ];
  return known && !contents.exists && isDeepStrictEqual(decided(known), decided(record)) ? 'unchanged' : record;
}

const planOf = ({ policy, run }: PreviewFacts): PolicyPlan | undefined =>
  policy.plans.find(({ name }) => name === run.plan.name);

/** Nobody asked for the run: a webhook may be late or repeated, and the sweep knows of no activity. */
const isAutomatic = ({ request }: Run): boolean =>
  request.automatic === true || request.purpose.name === 'preview-check';

async function startsOnPush({ codeHost }: Ports, facts: PreviewFacts): Promise<boolean> {
  const { run, policy, pull } = facts;
  if (!planOf(facts)?.events.pullRequest.includes(run.environment) || isExcludedBot(policy, pull)) return false;
  return (await planFileAt(codeHost, run.repository, run.plan.path, run.commit)) !== undefined;
}

/** Returns undefined if the commit is to be applied. The pull request then has a place. */
async function whyWithheld(ports: Ports, facts: PreviewFacts): Promise<WithheldPreview | undefined> {
  const { run, policy, contents } = facts;
  const rules = previewLimits(policy, run.environment);
  const isKept = contents.isProtected || (run.settings.protects ?? []).length > 0;
  const withheld = isKept ? undefined : await brokenRule(ports, facts);
  if (withheld || rules.max === undefined) return withheld;
  if (await takePlace(ports, run, rules.max, contents.exists)) return undefined;
  return { state: 'queued', max: rules.max, ...(!modeOf(ports).hasTimers && { manual: true }) };
}

/** `paths` come before `label` and `drafts`: meeting those would not give the pull request a preview. */
async function brokenRule(ports: Ports, facts: PreviewFacts): Promise<WithheldPreview | undefined> {
  const { run, policy, pull } = facts;
  const excluded = exclusionOf(previewLimits(policy, run.environment), pull);
  const expired = excluded ? undefined : stillExpired(facts);
  return expired ?? (await unconcerned(ports, planOf(facts), run, pull)) ?? excluded;
}

/** A plan without a record, such as a renamed one, shares the expiry of the others. */
function stillExpired({ run, known, siblings }: PreviewFacts): WithheldPreview | undefined {
  // mutation-point: preview.stays-expired
  if (!isAutomatic(run)) return undefined;
  const atCommit = (known ? [known] : siblings).filter(({ target }) => target.commit === run.commit);
  return atCommit.map(({ preview }) => preview).find((preview) => preview.state === 'expired');
}

/** Why a check removes an active preview. Changed `paths` wait for the next push. */
async function whyRemoved(ports: Ports, facts: PreviewFacts): Promise<WithheldPreview | undefined> {
  const { run, policy, pull, known, contents } = facts;
  const rules = previewLimits(policy, run.environment);
  const exclusions = exclusionsOf(rules, pull);
  if (!known || !contents.exists) return exclusions[0];
  // Whoever meets two new rules one after the other, as the comment asks, keeps the preview.
  const announced = (known.preview.state === 'active' && known.preview.unmet) || [];
  const excluded = exclusions.find((one) => !announced.some((unmet) => isDeepStrictEqual(one, unmet)));
  if (excluded) return excluded;
  // mutation-point: preview.idle-under-lease
  if (!isIdle(known, run.commit, rules.idleMs, ports.clock.now())) return undefined;
  if (exclusions[0]) return exclusions[0];
  const last = known.run === undefined ? undefined : await readIntactRun(ports.table, known.run);
  const isIncomplete = last?.commit === run.commit && last.outcome !== 'complete';
  return { state: 'expired', idleSince: isoTime(known.activeAt), ...(isIncomplete && { incomplete: true }) };
}

function recordOf({ clock }: Ports, facts: PreviewFacts, withheld: WithheldPreview | undefined): PreviewRecord {
  const { run, policy, pull, known, contents } = facts;
  const now = clock.now();
  const limits = previewLimits(policy, run.environment);
  const common = {
    target: previewTarget({ ...run, pullRequest: pull.number }),
    run: run.id,
    rules: exclusionRules(limits),
    ...definedFields({ paths: pathRules(planOf(facts), pull) }),
  };
  if (withheld) {
    const removed = contents.exists || known?.removed;
    return { ...common, preview: withheld, activeAt: now, ...(removed && { removed: true }) };
  }
  const wasActive = known !== undefined && !isWithheld(known.preview);
  const isRepeat = wasActive && isAutomatic(run) && run.round === 1 && known.target.commit === run.commit;
  const activeAt = isRepeat ? known.activeAt : activityAt(policy, run.environment, now);
  const idleMs = contents.isProtected ? undefined : limits.idleMs;
  const expiresAt = idleMs === undefined ? undefined : expiryOf(known, activeAt, idleMs, now);
  // The notice stays until a run starts on a preview that exists again.
  const fresh = !wasActive || known.run === run.id || !contents.exists ? known?.removed : undefined;
  const preview = { state: 'active', ...definedFields({ expiresAt, fresh }) } as const;
  return { ...common, preview, activeAt, ...definedFields({ idleMs, removed: fresh }) };
}
