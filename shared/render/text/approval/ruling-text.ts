/** A ruling as plain text. Callers escape it. */

import type { EffectVerdict, RequiredReview, Ruling } from '../../../model/approval/ruling.ts';
import type { Verdict } from '../../../model/config/rule.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { count } from '../labels.ts';
import { ruleNames } from './approval-text.ts';

export interface ShownRuling {
  /** Without a full stop. */
  readonly title: string;
  readonly rows: readonly VerdictRow[];
}

export interface VerdictRow {
  readonly verdict: Verdict;
  readonly line: string;
  readonly action: string;
  readonly resource: string;
  /** How many further resources of the line have the same action and reason. */
  readonly more: number;
  readonly reason: string;
}

/** If a line has more verdicts with the same action and reason, they become one row that names the first. */
const maxEqualRows = 5;

/** Whether the report is about a plan that is yet to be applied, or that a rule stopped. */
const isUndecided = ({ kind, status, ruling }: RunReport): boolean =>
  kind === 'plan' || status === 'awaiting' || ruling?.verdict === 'deny';

/** The ruling in force, then that of any unmerged rules. The receipt of an applied plan shows who allowed it instead. */
export function shownRulings(report: RunReport, listsAll = false): ShownRuling[] {
  const { ruling, draftRuling } = report;
  const shown = (heading: string, judged: Ruling | undefined): ShownRuling[] =>
    judged && judged.effects.length > 0
      ? [{ title: `${heading}: ${summaryOfRuling(judged)}`, rows: rowsOf(judged.effects, listsAll) }]
      : [];
  return [
    ...shown(draftRuling ? 'Rules of the default branch' : 'Rules', isUndecided(report) ? ruling : undefined),
    ...shown('Unmerged rules (tried, not enforced)', draftRuling),
  ];
}

export function summaryOfRuling({ verdict, reviews }: Ruling): string {
  if (verdict !== 'review') return verdict === 'deny' ? 'the plan is denied' : 'the plan needs no approval';
  return ['the plan needs approval', ...reviews.filter(asksForMore).map(reviewText)].join('; ');
}

const asksForMore = ({ required, approvers }: RequiredReview): boolean => (required ?? approvers) !== undefined;

function reviewText({ rule, required = 1, approvers, teams = [] }: RequiredReview): string {
  const who = approvers && [...approvers.map(({ github }) => github), ...teams.map((team) => `team ${team}`)];
  return `${ruleNames([rule])} asks for ${count(required, 'approval')} from ${who?.join(' or ') ?? 'the environment’s approvers'}`;
}

function rowsOf(effects: readonly EffectVerdict[], listsAll: boolean): VerdictRow[] {
  const groups = Map.groupBy(effects, ({ line, action, reason }) => JSON.stringify([line, action, reason]));
  return [...groups.values()].flatMap((group) => {
    const named = listsAll || group.length <= maxEqualRows ? group : group.slice(0, 1);
    return named.map(({ verdict, line, action = '', resource = '', reason }) => {
      // A line has one command, whose key is a digest.
      const shown = action === 'run' && resource.startsWith('command:') ? '' : resource;
      return { verdict, line, action, resource: shown, more: group.length - named.length, reason };
    });
  });
}

/** For example `update env:production:*:BANNER`. Empty for a verdict on a whole line or plan. */
export const effectText = ({ action, resource, more }: VerdictRow, quote: (name: string) => string = String): string =>
  [action, resource && quote(resource), more > 0 ? `and ${more} more` : ''].filter(Boolean).join(' ');

export const verdictText = (row: VerdictRow): string =>
  `${[row.line, effectText(row)].filter(Boolean).join(', ') || 'The plan'}: ${row.reason}`;
