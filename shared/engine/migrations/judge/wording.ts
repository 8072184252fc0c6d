/** Turns the judge's verdicts into messages and advice. */

import type { AdviceParts, Step } from '../../../errors/advice.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import {
  type HistoryCheck,
  type HistoryFinding,
  joinFindings,
  migrationsChanged,
} from '../../../model/ledger/migration-record.ts';
import { listed } from '../../../text/quoted.ts';
import { describeConflicts } from '../history/conflicts.ts';
import { ifRunLate } from '../listing/order.ts';
import { type Conflict, pathsOfPair } from '../model/migration.ts';
import { fromTools } from '../tools/registry.ts';
import type { Situation } from './judge.ts';
import type { Judgement, Verdict } from './verdict.ts';

export interface JudgedContext extends Pick<Situation, 'isProtected' | 'isAccepted' | 'obstacle' | 'commands'> {
  readonly line: string;
  readonly scope: NonNullable<Step['scope']>;
  /** Whether the line has run migrations on its database. */
  readonly hasHistory: boolean;
  /** The line of a database that this scope created. */
  readonly ownDatabase: string | undefined;
  /** The same, if that database is long-lived. */
  readonly recreatable: string | undefined;
  recreate(lines: readonly string[]): Step;
  rebuild(lines: readonly string[]): Step;
}

/** The message continues "Line <id>". */
type Wording = readonly [message: string, ...advice: AdviceParts];
type Wordings = { readonly [Is in Verdict['is']]: (verdict: Verdict & { is: Is }, context: JudgedContext) => Wording };

const parentStates = {
  skipped: 'The parent database may have skipped the same files as this one.',
  newer: 'The parent database is assumed to have run the newer one first.',
  these: 'The parent database is assumed to have run those too, so a rebuild would not help.',
} as const;

const wordings: Wordings = {
  'same version': ({ files }) => [
    `has two migrations with one version: ${pathsOfPair(files)}.`,
    'The migration tool may skip the new one. Give it a later number or time.',
  ],
  'may have run': ({ conflicts, because, mayRebuild }, { ownDatabase, rebuild }) =>
    because === 'skipped'
      ? [
          `changes migrations that its last run left out: ${describeConflicts(conflicts)}.`,
          'If that run hid a failure, or someone has run these files since, check the schema. Otherwise nothing else is needed.',
        ]
      : [
          `changes files that may have run already: ${describeConflicts(conflicts)}.`,
          because === 'unfinished'
            ? 'Check what the failed run left. Anything that it committed stays, and runs twice if the file still has it.'
            : 'If the database needs this change, put it in a new migration.',
          mayRebuild &&
            ownDatabase && { ...rebuild([ownDatabase]), when: 'If a new copy of the parent database would be right' },
        ],
  'may be inherited': ({ conflicts }) => [
    `changes migrations that its new database may have inherited: ${describeConflicts(conflicts)}.`,
    'If it is a copy of a database that ran the earlier files, the migration tool may skip the change. Check the schema, and put any missing change in a new migration.',
  ],
  'not applied': ({ conflicts }, { ownDatabase, rebuild }) => [
    `changes migrations that an earlier run had: ${describeConflicts(conflicts)}. The database stays, because its migration table does not list them.`,
    'Check the database: a rollback or an interrupted run can leave a part of them, and seeds do not run again.',
    ownDatabase && { ...rebuild([ownDatabase]), to: 'start afresh' },
  ],
  'changed after failure': ({ conflicts }, context) => [
    `changes migrations that an unsuccessful run may have applied: ${describeConflicts(conflicts)}.${whyKept(context)}`,
    'Check what that run left in the database. If the tool rolled these files back, nothing else is needed. Otherwise correct the schema in a new migration.',
  ],
  rewritten: (verdict, context) => {
    const which = verdict.conflicts.some(({ ran }) => ran.isUncertain) ? 'of which some' : 'that';
    const does = verdict.conflicts.every(({ is }) => is === 'older')
      ? 'adds a migration before those'
      : 'changes migrations';
    return [
      `${does} ${which} have already run: ${describeConflicts(verdict.conflicts)}.${whyKept(context)}`,
      ...adviceOnRewrite(verdict, context),
    ];
  },
  'conflicts with parent': (verdict, context) => [
    `conflicts with the migrations of ${verdict.branch}: ${describeConflicts(verdict.conflicts)}. ${parentStates[verdict.parentHas]}`,
    ...adviceOnRewrite(verdict, context),
    verdict.action === 'refuse' && ifParentIsBehind(context),
  ],
  unrunnable: ({ conflicts, mistake }, { ownDatabase, rebuild }) => [
    `changes its history: ${describeConflicts(conflicts)}. The database is not rebuilt, because ${mistake}.`,
    'Correct the files first, or a new database may be wrong too.',
    ownDatabase && { ...rebuild([ownDatabase]), when: 'If they are right' },
  ],
  'lines left out': ({ conflicts, lines }, { scope }) => [
    `needs a rebuilt database: ${describeConflicts(conflicts)}. That affects ${listed(lines, 'and')}, which --only leaves out.`,
    { verb: 'apply', scope, to: 'apply every line', note: 'The rebuild deletes the database’s data.' },
  ],
  'drift accepted': ({ conflicts, lines }, context) => [
    `needs a rebuilt database: ${describeConflicts(conflicts)}. Accepted drift would leave ${listed(lines, 'and')} pointing to the deleted one.`,
    'To keep the drift and the data, restore the files and put the change in a new migration.',
    ...reconcileSteps(lines, context),
  ],
};

function findingOf(verdict: Verdict, context: JudgedContext): HistoryFinding {
  const word = wordings[verdict.is] as (verdict: Verdict, context: JudgedContext) => Wording;
  const [message, ...advice] = word(verdict, context);
  return migrationsChanged(verdict.action, `Line ${context.line} ${message}`, ...advice);
}

export type Findings = Pick<HistoryCheck, 'onSameDatabase' | 'onNewDatabase' | 'ifUnapplied'>;

export function wordJudgement(judgement: Judgement, context: JudgedContext): Findings {
  const joined = (verdicts: readonly Verdict[]): HistoryFinding | undefined =>
    verdicts.map((verdict) => findingOf(verdict, context)).reduce(joinFindings, undefined);
  return definedFields({
    onSameDatabase: joined(judgement.onSameDatabase),
    onNewDatabase: joined(judgement.onNewDatabase),
    ifUnapplied: joined(judgement.ifUnapplied),
  });
}

const whyKept = ({ obstacle }: JudgedContext): string =>
  obstacle === undefined ? '' : ` The database is not rebuilt, because ${obstacle}.`;

function reconcileSteps(lines: readonly string[], { scope, ownDatabase, recreate }: JudgedContext): Step[] {
  // A comment reconciles one line at a time, and the others would stop that run here again.
  const first = lines.length > 1 && ownDatabase ? [recreate([ownDatabase])] : [];
  const reconciles = lines.map(
    (line): Step => ({ verb: 'reconcile', line, scope, to: `overwrite the drift of ${line}` }),
  );
  return [...first, ...reconciles].map((step, at) =>
    at === 0
      ? { ...step, when: 'Otherwise', note: 'That deletes the database’s data.' }
      : { ...step, when: 'After that' },
  );
}

/** A merged migration has not reached the parent while its release is held, awaits approval or has failed. */
function ifParentIsBehind({ line, ownDatabase, hasHistory, recreate }: JudgedContext): Step | string | false {
  const when = 'If the parent has not run them yet';
  if (ownDatabase) return { ...recreate([ownDatabase, line]), when, note: 'That deletes the preview’s data.' };
  return !hasHistory && `${when}, a new copy already fits these files.`;
}

function adviceOnRewrite(
  { action, conflicts }: { readonly action: Verdict['action']; readonly conflicts: readonly Conflict[] },
  context: JudgedContext,
): AdviceParts {
  const { line, recreatable, recreate } = context;
  const [late, ...others] = new Set(
    conflicts.map(({ is, now }) => (is === 'older' ? ifRunLate(now, context.commands) : undefined)),
  );
  if (action === 'warn' && late && others.length === 0)
    return late === 'runs'
      ? [
          'The migration tool still runs it, but a new database runs the two in the other order. If neither needs the other, nothing else is needed.',
        ]
      : ['By default, the migration tool refuses to run it.', remedyFor(conflicts)];
  if (action === 'warn')
    return [
      'The migration tool may skip the change and leave the schema as it is.',
      repeatRisk(conflicts),
      adviceIfRun(context, conflicts),
    ];
  return [
    remedyFor(conflicts),
    recreatable && {
      ...recreate([recreatable]),
      to: 'delete the database with its data and start afresh',
      note: 'That helps only if its parent has not run these migrations.',
    },
    { ...recreate([line]), when: 'Once you have made the database fit these files', to: 'accept them' },
  ];
}

function remedyFor(conflicts: readonly Conflict[]): string {
  if (conflicts.some(({ is }) => is !== 'older')) return 'Restore the files, and put the change in a new migration.';
  const [ofTool] = conflicts.flatMap(({ now }) => fromTools(({ advice }) => now && advice?.reorder?.(now)));
  return ofTool ?? 'Rename or generate the migration again, so that it comes last.';
}

function repeatRisk(conflicts: readonly Conflict[]): string | undefined {
  if (conflicts.some(({ is }) => is === 'removed')) return 'If you renamed a file, the tool may run it again.';
  const edits = conflicts.filter(({ is }) => is === 'edited');
  return edits.flatMap(({ ran }) => fromTools(({ advice }) => advice?.editRisk?.(ran)))[0];
}

/** Accepted files become the history, so restoring them afterwards would be another rewrite. */
function adviceIfRun({ isProtected, isAccepted, obstacle }: JudgedContext, conflicts: readonly Conflict[]): string {
  const exception = conflicts.some(({ is }) => is === 'removed')
    ? ' But first restore a removed file that the tool’s table still lists, or the tool may run nothing.'
    : '';
  const forward = `keep the files as they are, and put any missing change in a new migration.${exception}`;
  if (isProtected) return `${remedyFor(conflicts)} If this run has already started the command, ${forward}`;
  if (!isAccepted) return remedyFor(conflicts);
  const risk = obstacle === undefined ? ' Restoring them can rebuild the database and delete its data.' : '';
  return `After this run, ${forward}${risk}`;
}
