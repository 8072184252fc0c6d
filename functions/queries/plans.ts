import { sentencesOf } from '../../shared/advice/sentences.ts';
import { codedError } from '../../shared/errors/error.ts';
import { comparePlans } from '../../shared/model/approval/compare-plans.ts';
import { isWrite } from '../../shared/model/approval/effect.ts';
import { effectsDigest } from '../../shared/model/approval/plan-document.ts';
import { phaseLabels } from '../../shared/model/phase/phase.ts';
import { comparisonText, planText } from '../../shared/render/terminal/plan-text.ts';
import { sentenceRows } from '../../shared/render/terminal/terminal-problem.ts';
import { shortDigest } from '../../shared/render/text/approval/approval-text.ts';
import { plain } from '../../shared/render/text/escape.ts';
import { isToolLine, onlyHandsOver, valuesHint } from '../../shared/render/text/values-hint.ts';
import { wrapLines } from '../../shared/render/text/wrap.ts';
import { readDecisions } from '../../shared/store/approvals/decision.ts';
import { findPlan, type PlanWithRequests } from '../../shared/store/approvals/find-plan.ts';
import { readPlanDiff } from '../../shared/store/runs/lines/plan-diffs.ts';
import { readIntactRun } from '../../shared/store/runs/run-store.ts';
import { isoTime } from '../../shared/time/timestamps.ts';
import { readerOf, type View } from './reader.ts';
import type { CommandResult } from './result.ts';
import { diffText, readEncrypted } from './tool-text.ts';

/** Shows the changes that approving a plan would allow. @throws LockkeeperError as {@link findPlan} does. */
export async function showPlan({ store, repository, digest = '', full, flags }: View): Promise<CommandResult> {
  const plan = await findPlan(store, repository.id, digest);
  const { document, approvalRequests, shown } = plan;
  const outcomes = await describeClosedRequests(store, plan);
  const diffs = full ? await diffsOf(store, plan) : undefined;
  const now = store.clock.now();
  const hint = shown && !full ? valuesHint(shown, plan.digest) : [];
  return {
    exit: 0,
    document: {
      ...digestsOf(plan),
      environment: document.environment,
      scope: document.scope,
      plan: document,
      approvalRequests: approvalRequests.map(({ run, q, state, askedAt, expiresAt }) => ({
        run,
        q,
        state,
        askedAt,
        expiresAt: isoTime(expiresAt),
      })),
      changes: shown
        ? shown.lines.map(({ id, changes, forecast }) => ({ line: id, changes, ...(forecast && { forecast }) }))
        : null,
      ...(shown?.overwrites && { overwrites: shown.overwrites }),
      ...(diffs ? { diffs } : {}),
    },
    text: ({ paint, columns }) =>
      [
        wrapLines(
          planText(plan, { paint, reader: readerOf(flags, shown), now }, (run, q) => outcomes.get(`${run}#${q}`), full),
          columns,
        ),
        ...(hint.length > 0
          ? [
              `${sentenceRows(sentencesOf(hint, readerOf(flags)), '', columns ?? Number.POSITIVE_INFINITY).join('\n')}\n`,
            ]
          : []),
        ...(diffs ?? []).map(({ line, diff }) => `Complete diff of line ${plain(line)}:\n\n${diffText(diff, paint)}\n`),
      ].join('\n'),
  };
}

/** @throws LockkeeperError NOT_FOUND if any stack's diff is missing: a partial diff must not pass for the complete one. */
async function diffsOf(
  store: View['store'],
  { digest, document, shown }: PlanWithRequests,
): Promise<{ readonly line: string; readonly diff: string }[]> {
  if (shown && onlyHandsOver(shown)) return [];
  // A stack that waits for another line's output has not been planned yet.
  const planned = document.lines.filter(
    (line) => isToolLine(line) && line.effects.some((effect) => isWrite(effect) && effect.action !== 'run'),
  );
  return Promise.all(
    planned.map(async ({ id: line }) => {
      const diff = await readEncrypted(store, await readPlanDiff(store.table, digest, line));
      if (diff) return { line, diff: diff.toString('utf8') };
      throw codedError(
        'NOT_FOUND',
        `Plan ${shortDigest(digest)} has no complete diff for line ${line}: it is older than 90 days, or was made by an earlier version.`,
        'Plan again to get one.',
        { verb: 'show', digest, to: 'read the summary' },
      );
    }),
  );
}

/** Compares two plans. Exits with 0 even if they differ. @throws LockkeeperError as {@link findPlan} does. */
export async function diffPlans({ store, repository, digest = '', other = '' }: View): Promise<CommandResult> {
  const [earlier, later] = await Promise.all([
    findPlan(store, repository.id, digest),
    findPlan(store, repository.id, other),
  ]);
  const found = comparePlans(earlier.document, later.document);
  return {
    exit: 0,
    document: { from: digestsOf(earlier), to: digestsOf(later), ...found },
    text: ({ paint, columns }) => wrapLines(comparisonText(earlier, later, found, paint), columns),
  };
}

const digestsOf = ({ digest, document }: PlanWithRequests) => ({ digest, effectsDigest: effectsDigest(document) });

const verbs = { approve: 'approved', reject: 'rejected' } as const;

/** Describes the decisions and run status of each closed approval request, keyed by `<run>#<q>`. */
async function describeClosedRequests(
  { table }: View['store'],
  { digest, approvalRequests }: PlanWithRequests,
): Promise<ReadonlyMap<string, string>> {
  const closed = approvalRequests.filter(({ state }) => state === 'closed');
  const entries = await Promise.all(
    closed.map(async ({ run: id, q }): Promise<[string, string]> => {
      const [run, decisions] = await Promise.all([
        readIntactRun(table, id),
        readDecisions(table, { digest, run: id, q }),
      ]);
      const verdicts = decisions.map(({ verdict, person }) => `${verbs[verdict]} by ${plain(person.name)}`);
      const isLast = run?.approval.request?.q === q;
      const summary = verdicts.join(', ') || 'closed';
      if (run === undefined) return [`${id}#${q}`, summary];
      const state = isLast ? `is ${run.outcome ?? phaseLabels[run.phase]}` : 'requested approval again';
      return [`${id}#${q}`, `${summary}; its run ${state}`];
    }),
  );
  return new Map(entries);
}
