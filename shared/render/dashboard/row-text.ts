import { commandOf } from '../../advice/command.ts';
import { type Reader, readerAt } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import { causeText } from '../../drift/format/causes.ts';
import type { DriftCause } from '../../drift/format/record.ts';
import { type DriftedResource, type Row, rowState } from '../../store/dashboard/row.ts';
import { consolePage, linked } from '../text/console-page.ts';
import { code, message } from '../text/escape.ts';
import { countOf } from '../text/group-changes.ts';
import { count, formatUtc } from '../text/labels.ts';
import type { CommandTarget } from './dashboard-data.ts';

export const partsAdvice =
  'No repair reverts a policy, rule or setting that no released resource declares. Remove it, import it and release that, or add its path to `drift.ignore` in `lockkeeper.yaml`.';

export const staysAdvice =
  'No apply reverts an edit of an attribute that the configuration does not set. Undo it by hand, set the attribute in the configuration, or add its path to `drift.ignore` in `lockkeeper.yaml`.';

export const rowName = ({ plan, environment, line }: Pick<Row, 'plan' | 'environment' | 'line'>): string =>
  `${line === undefined ? '' : `stack ${code(line)} of `}${code(plan)} in ${code(environment)}`;

/** A short commit hash, linked relative to the issue. */
export const commitLink = (commit: string): string =>
  /^[0-9a-f]{40,64}$/.test(commit) ? `[${code(commit.slice(0, 7))}](../commit/${commit})` : code(commit.slice(0, 12));

export const runName = (run: string, at?: CommandTarget): string =>
  linked(code(run.slice(0, 12)), consolePage(at?.console, run));

export const driftedLabels: Readonly<Record<DriftedResource['kind'], string>> = {
  changed: 'changed outside Lockkeeper',
  gone: 'missing',
  replaced: 'replaced outside Lockkeeper',
};

export const driftedText = (kind: DriftedResource['kind'], cause: DriftCause | undefined): string =>
  cause ? causeText(cause, kind === 'gone') : driftedLabels[kind];

const pendingLabels = [
  ['create', (n: number) => `${n} to create`],
  ['update', (n: number) => `${n} to update`],
  ['adopt', (n: number) => `${n} to adopt`],
  ['replace', (n: number) => `**${n} to replace**`],
  ['delete', (n: number) => `**${n} to delete**`],
  ['run', (n: number) => `${n} to run`],
  ['todo', (n: number) => count(n, 'manual step')],
] as const;

export const pendingText = (counts: NonNullable<Row['pending']>['counts']): string =>
  pendingLabels.flatMap(([kind, words]) => (counts[kind] ? [words(counts[kind])] : [])).join(', ') || 'changes pending';

export const driftText = ({ changed = 0, gone = 0, replaced = 0 }: NonNullable<Row['drift']>['counts']): string =>
  [changed > 0 && `${changed} changed`, gone > 0 && `${gone} missing`, replaced > 0 && `${replaced} replaced`]
    .filter((text) => text !== false)
    .join(', ');

/** Summarizes the drift of a row that also has pending changes. */
export function driftSuffix({ pending, drift }: Pick<Row, 'pending' | 'drift'>): string {
  const both = countOf((pending?.changes ?? []).filter(({ drifted }) => drifted !== undefined));
  return `${both === 0 ? '' : ` (${both} also drifted)`}${drift ? `; drift: ${driftText(drift.counts)}` : ''}`;
}

/** The dashboard's reader. Comments on a merged pull request act on the default branch. */
export const dashboardReader = ({ branch, installation, console }: CommandTarget): Reader => ({
  ...readerAt({ mode: 'installation', installation }, 'dashboard', { branch, takesLineComments: true }),
  hasConsole: console !== undefined,
});

/** The reader of what a row says. */
export function readerOfRow(
  { plan, environment, line }: Pick<Row, 'plan' | 'environment' | 'line'>,
  at: CommandTarget,
): Reader {
  const { plans } = at;
  const amongPlans = plans && plans.length > 1;
  const path = plans && (plans.find(({ name }) => name === plan)?.path ?? plan);
  // Only a stack has a row of its own.
  const stacks = line === undefined ? [] : [line];
  return {
    ...dashboardReader(at),
    environment,
    line,
    stacks,
    plan: path,
    planName: amongPlans ? plan : undefined,
    amongPlans,
  };
}

/** Notes shown under a row's name, such as a failed run or orphans. */
export function notesOf(row: Row, at: CommandTarget): string[] {
  const { lastFailed, check, drift, pending, orphans, repaired, applied, migrations } = row;
  const state = rowState(row);
  const notes: string[] = [];
  if (migrations && [pending?.digest, drift?.digest].includes(migrations.digest)) {
    for (const text of migrations.risks?.split('\n') ?? []) notes.push(`⚠️ ${message(text)}`);
    for (const text of migrations.text.split('\n').filter(Boolean))
      notes.push(`⚠️ ${code('MIGRATIONS_CHANGED')}: ${message(text)} The migration tool may skip the change.`);
  }
  if (row.unsure && (state === 'pending' || state === 'drift'))
    notes.push(
      '❔ Not fully scanned since the last run, so this list may be incomplete. Select **Rescan all** to update it.',
    );
  if (isSummarized(row) && row.lastRead) {
    const command = commandOf({ verb: 'receipt', run: row.lastRead.run }, at);
    notes.push(`📋 Long lists are summarized. List every resource: ${code(command)}`);
  }
  if (drift?.resources.some(({ hasParts }) => hasParts)) notes.push(`✋ ${partsAdvice}`);
  if (drift?.resources.some(({ stays, hasParts }) => stays && !hasParts)) notes.push(`✋ ${staysAdvice}`);
  const hasNewDrift = drift !== undefined && !repaired?.unread && !repaired?.left;
  if (repaired && !hasNewDrift && !(applied && applied.at > repaired.at)) notes.push(repairNote(repaired, at));
  if (lastFailed) {
    const why = lastFailed.code === undefined ? '' : ` (${code(lastFailed.code)})`;
    notes.push(
      `❌ The last run, ${runName(lastFailed.run, at)}, ended with status ${code(lastFailed.status)}${why} on ${formatUtc(lastFailed.at)}. Details: ${code(commandOf({ verb: 'receipt', run: lastFailed.run }, at))}`,
    );
  }
  if (check) {
    const times =
      check.times === 1
        ? 'The last drift check failed'
        : `The last ${check.times} drift checks (since ${formatUtc(check.since)}) failed`;
    notes.push(
      `⚠️ ${times} with ${code(check.code)}. ${drift || pending ? 'This row may be out of date' : 'There may be undetected drift'}.`,
    );
  }
  if (row.ignored) notes.push(ignoredNote(row.ignored));
  if (row.accepted) notes.push(acceptedNote(row.accepted));
  if (orphans !== undefined) {
    const are = orphans === 1 ? 'is' : 'are';
    notes.push(
      `🧹 ${count(orphans, 'resource')} ${are} no longer in the plan. ${message(say(readerOfRow(row, at), { verb: 'list-orphans', when: 'Once the whole plan is released', to: `list ${orphans === 1 ? 'it' : 'them'}` }))}`,
    );
  }
  return notes;
}

function repairNote({ by, run, at, unread, left }: NonNullable<Row['repaired']>, target: CommandTarget): string {
  const when = `${byText(by)} in run ${runName(run, target)} on ${formatUtc(at)}`;
  if (unread) return `🔧 Repair applied${when}. The drift stays listed until a scan shows that it is gone.`;
  return left
    ? `🔧 Repair applied${when}. A later scan still found the drift that is listed here.`
    : `🔧 Drift repaired${when}.`;
}

function ignoredNote({ count: total, resources }: NonNullable<Row['ignored']>): string {
  const listed = resources.map(({ label, paths }) => `${code(label)} (${paths.map((path) => code(path)).join(', ')})`);
  return `ℹ️ Not drift, ignored by the configuration: ${firstOf(listed, total)}.`;
}

function acceptedNote({ count: total, resources }: NonNullable<Row['accepted']>): string {
  const listed = resources.map(({ label, until }) => `${code(label)} until ${formatUtc(until)}`);
  return `ℹ️ The last full scan found accepted drift: ${firstOf(listed, total)}.`;
}

const firstOf = (listed: readonly string[], total: number): string =>
  `${listed.join(', ')}${total > listed.length ? `, and ${count(total - listed.length, 'more resource')}` : ''}`;

const isSummarized = ({ line, pending, drift }: Row): boolean =>
  line !== undefined &&
  (pending?.more ??
    drift?.more ??
    [...(pending?.changes ?? []), ...(drift?.resources ?? [])].some((one) => 'count' in one));

export const byText = (by: string | undefined): string => (by === undefined ? '' : ` by ${code(by)}`);
