/** A due command as one change. Reports and approvals list the same fields. */

import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { commandPart, commandSettingsOf } from '../../model/kinds/command.ts';
import type { CommandInputs } from '../../model/ledger/command-entry.ts';
import { migrationsChanged, unreadNote } from '../../model/ledger/migration-record.ts';
import type { FieldChange, ShownChange } from '../../model/op/resource.ts';
import { hashOfValue, type ShownValue } from '../../model/op/value.ts';
import type { CommandJobRecord } from '../../model/run/lines/command-job.ts';
import type { LineResult, ResultFields } from '../../model/run/lines/line-result.ts';
import { rollbackOf } from '../../model/run/purpose/purpose.ts';
import { needsEffects } from '../../model/run/run.ts';
import { foreignText, listed } from '../../text/quoted.ts';
import { effectOf } from '../inspect/effects.ts';
import { shownChanges } from '../inspect/inspect.ts';
import { pairMigrations } from '../migrations/history/pairs.ts';
import { hasRun, isDefinite, unpackMigrations } from '../migrations/model/record.ts';
import { anyTool } from '../migrations/tools/registry.ts';
import { compareKnown } from '../values/compare-known.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { withFinding } from './databases/history-finding.ts';
import { isNewDatabase } from './databases/new-database.ts';
import { editedVariables, editedWarning, unseededWarning } from './databases/seed-edits.ts';
import { standingWarning, unseenWarnings } from './databases/table-warnings.ts';
import type { CommandEvaluation } from './evaluate.ts';
import type { CommandContext } from './records/context.ts';
import { targetPath } from './records/opened-teardown.ts';

const maxShownFiles = 20;
const unreadText = 'no watched file or input changed. To migrate anyway, recreate this line';

/** Covers the commands, every variable and all files that the command can read. */
export function runEffect(job: CommandContext, evaluation: CommandEvaluation): Effect {
  return effectOf(job, { ...evaluation.change, fields: fieldsOf(evaluation, true) }, 'run');
}

/** Shows why the command runs, and what differs from its last run. An approver also sees what stays the same. */
export function dueCommand(job: CommandContext, evaluation: CommandEvaluation): ResultFields {
  const { inputs, last, reasons, warning } = evaluation;
  const fields = fieldsOf(evaluation, needsEffects(job.run));
  const [change] = shownChanges([{ change: { ...evaluation.change, fields } }]) as [ShownChange];
  const more = changedFiles(inputs, last).length - maxShownFiles;
  const repeated = repeatedRun(job, evaluation);
  const warnings = [warning ?? [], repeated.warnings ?? [], replacedKeyWarnings(job)].flat();
  const due: ResultFields = {
    ...emptyResult,
    changes: [{ ...change, as: 'run' }],
    notes: {
      because: reasons.join('; '),
      ...repeated.notes,
      ...definedFields({ outside: commandSettingsOf(job.line.spec)?.history?.outsideNote }),
      ...(more > 0 && { files: `${more} more changed` }),
      ...(inputs.watched !== undefined && !inputs.files && { files: 'too many are watched to list the changed ones' }),
    },
    ...commandPart(withFormerKey(evaluation)),
    ...(warnings.length > 0 && { warnings }),
  };
  return withHistoryWarnings(due, evaluation);
}

function replacedKeyWarnings({ line, params }: CommandContext): Problem[] {
  const role = commandSettingsOf(line.spec)?.role;
  const { env } = params;
  if (role === undefined || !isPlainMap(env) || !Object.hasOwn(env, 'AWS_ACCESS_KEY_ID')) return [];
  const message = `The credentials of the policy’s role ${role} replace the AWS key of line ${line.spec.id}.`;
  return [{ code: 'PLAN_DOUBTFUL', message, hint: 'Remove the key from `env`, or pass it under another name.' }];
}

export function withHistoryWarnings(result: ResultFields, { finding, unseen }: CommandEvaluation): ResultFields {
  const warnings = [...(result.warnings ?? []), ...unseenWarnings(unseen, finding?.problem)];
  return withFinding({ ...result, ...(warnings.length > 0 && { warnings }) }, finding);
}

export function unchangedCommand(job: CommandContext, evaluation: CommandEvaluation): LineResult {
  const { run, line } = job;
  const { key, label } = evaluation.change;
  const changes = [{ key, label, kind: 'unchanged' as const, fields: [] }];
  const { command, last, unseen } = evaluation;
  const warning =
    command.once && last?.outcome === 'succeeded'
      ? (unseededWarning(job, evaluation, last) ?? editedWarning(job, evaluation, last))
      : command.migrations && standingWarning(run, line.spec.id, last);
  const warnings = [warning ?? [], unseenWarnings(unseen)].flat();
  const ranEarlier = last?.outcome === 'succeeded' && last.run !== run.id;
  return {
    ...emptyResult,
    status: 'unchanged',
    changes,
    ...commandPart(withFormerKey(evaluation)),
    ...(command.once &&
      ranEarlier && { notes: { once: 'it has run on this database, so later edits are not applied' } }),
    ...(command.migrations && ranEarlier && { notes: { [unreadNote]: unreadText } }),
    ...(warnings.length > 0 && { warnings }),
  };
}

const withFormerKey = ({ found, change }: CommandEvaluation): CommandJobRecord =>
  found && found.entry.key !== change.key ? { formerKey: found.entry.key } : {};

function fieldsOf({ change, inputs, last }: CommandEvaluation, forApproval: boolean): FieldChange[] {
  const params = change.fields.flatMap((field) => {
    if (!last) return [field];
    if (isSame(field.path, inputs, last)) return forApproval ? [{ ...field, before: { state: 'kept' as const } }] : [];
    const isNew = isVariable(field.path) && !last.env[field.path];
    // The ledger keeps no earlier values.
    return [isNew ? field : { ...field, before: { state: 'unshown' as const } }];
  });
  // mutation-point: command.approved-files
  const all = forApproval ? [digestField('all files', last && digestOf(last), digestOf(inputs))] : [];
  return [...params, ...changedFiles(inputs, last).slice(0, maxShownFiles), ...all];
}

/** The paths that have a fingerprint in `CommandInputs.env`. */
const isVariable = (path: string): boolean => path.startsWith('env.') || path === targetPath;

const digestOf = ({ tree, commit }: CommandInputs): string => tree ?? commit;

/** `setup_env` is no input, so its earlier values are unknown. */
const isSame = (path: string, now: CommandInputs, last: CommandInputs): boolean =>
  isVariable(path)
    ? compareKnown(last.env[path], now.env[path]) === 'same'
    : !path.startsWith('setup_env.') && now.definition === last.definition;

function changedFiles({ files }: CommandInputs, last: CommandInputs | undefined): FieldChange[] {
  if (!files) return [];
  const [before, now] = [new Map(Object.entries(last?.files ?? {})), new Map(Object.entries(files))];
  // The newest migration usually sorts last, and is the one to review.
  return [...new Set([...before.keys(), ...now.keys()])]
    .filter((path) => before.get(path) !== now.get(path))
    .sort()
    .reverse()
    .map((path) => digestField(`file ${foreignText(path)}`, before.get(path), now.get(path)));
}

/** Only the new side is approved, so a run's own earlier attempt does not make its approval stale. */
function digestField(path: string, before: string | undefined, after: string | undefined): FieldChange {
  const toShownValue = (digest?: string): ShownValue =>
    digest === undefined ? { state: 'absent' } : { state: 'literal', value: digest.slice(0, 7) };
  return {
    path,
    before: toShownValue(before),
    after: toShownValue(after),
    ...(after && { hashAfter: hashOfValue(after) }),
  };
}

const rollbackWarning = (line: string): Problem =>
  migrationsChanged(
    'warn',
    `Line ${line} only runs the earlier commit’s command. Newer migrations stay applied, unless that command undoes them.`,
    'To undo one, release a new migration that reverses it.',
  ).problem;

/**
 * What to say about a due line whose database has run migrations before.
 * A migration tool skips the files that it has run, so whatever made the line due does not affect those.
 */
function repeatedRun(job: CommandContext, evaluation: CommandEvaluation): Pick<LineResult, 'notes' | 'warnings'> {
  const { command, inputs, last } = evaluation;
  if (command.migrations && rollbackOf(job.run)) return { warnings: [rollbackWarning(job.line.spec.id)] };
  if (!inputs.migrations || !last?.migrations || last.outcome !== 'succeeded' || isNewDatabase(evaluation, last))
    return {};
  const current = unpackMigrations(inputs.migrations);
  const known = pairMigrations(current, unpackMigrations(last.migrations));
  const ran = current.filter((one) => hasRun(known.get(one)));
  if (!ran.some(isDefinite)) return {};
  const hasArgument = anyTool(({ options }) => options?.argument?.test([command.run].flat().join(' ')));
  const hasNewArgument = hasArgument && inputs.definition !== last.definition;
  const variables = editedVariables(job, evaluation, last);
  const what = variables.length > 0 ? listed(variables, 'and') : 'its command';
  const message = `Line ${job.line.spec.id} changes ${what}, which does not affect the migrations that have already run.`;
  const { problem } = migrationsChanged('warn', message, 'If one of them uses it, put the change in a new migration.');
  return {
    ...(ran.length === current.length &&
      inputs.migrations.packages === last.migrations.packages &&
      !evaluation.finding &&
      // A person repeats the line when the database lacks a file.
      !job.run.request.options.recreate?.includes(job.line.spec.id) && {
        notes: { history: 'no migration in `migrations` is new, and the tool skips those that it has run' },
      }),
    ...((variables.length > 0 || hasNewArgument) && { warnings: [problem] }),
  };
}
