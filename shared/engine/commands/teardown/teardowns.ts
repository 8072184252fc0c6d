/** Keeps a line's teardowns up to date as its attempts end. */

import { stackResult } from '../../../iac/jobs/outcome-codec.ts';
import { readOutcome } from '../../../iac/jobs/worker-mailbox.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { StackOutput } from '../../../model/iac/tool-work.ts';
import type { Teardown } from '../../../model/ledger/command-entry.ts';
import {
  type CommandAttempt,
  type CommandOutcome,
  type CommandRecord,
  endAttempt,
  withAbandonedAttempt,
} from '../../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { resourcesUsedBy, teardownOf, teardownsOf } from '../../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { foreignText } from '../../../text/quoted.ts';
import { shownCommand } from '../../../text/shell-quote.ts';
import { requireToolPorts } from '../../stacks/job/job.ts';
import { targetPath } from '../records/opened-teardown.ts';
import {
  type CommandValues,
  isPartOf,
  isSameValues,
  openValues,
  type SealedValues,
  sealValues,
} from '../records/values.ts';
import { replacedVariables } from './target.ts';

/** What a job found in `$LOCKKEEPER_OUTPUT`. Undefined if it gave no result. */
export type Written = Readonly<Record<string, StackOutput>> | undefined;

/** Ends the begun attempt, and records what it leaves to `destroy`. */
export function endRun(
  ports: WorkerPorts,
  command: CommandRecord,
  outcome: CommandOutcome | 'not-run',
  written: Written,
): CommandRecord {
  const { begun } = command;
  if (!begun || outcome === 'not-run') return endAttempt(command, outcome);
  // `id=$(create)` writes an empty value if `create` fails, and that names nothing.
  const isGiven = ([, { value }]: [string, CommandValues[string]]): boolean => outcome === 'succeeded' || value !== '';
  const outputs = Object.fromEntries(Object.entries(outputsOf(ports, begun, written)).filter(isGiven));
  const variables = openValues(ports, begun)?.variables ?? {};
  const attempt = outcome === 'succeeded' ? sealValues(ports, begun, { variables, outputs }) : begun;
  const { teardowns: _earlier, ...ended } = endAttempt({ ...command, begun: attempt }, outcome);
  const tried = teardownOf(begun, 'tried');
  if (!tried) return ended;
  const own = { ...tried, ...definedFields({ overwritten: overwrittenValues(ports, written) }) };
  const declared = Object.keys(begun.outputs ?? {});
  const attempted = { own, values: { variables, outputs }, declared, isKnown: written !== undefined };
  const merge = outcome === 'succeeded' ? afterSuccess : afterFailure;
  const earlier = teardownsOf(command);
  // A removal stops at the first failure, so other teardowns with the same command count as broken too.
  const isBroken = (teardown: Teardown): boolean =>
    earlier.some((other) => other.hasFailed && hasSameCommand(teardown, other));
  const teardowns = merge(ports, earlier, attempted).map((teardown) =>
    earlier.includes(teardown) && isBroken(teardown) ? corrected(ports, teardown, attempted) : teardown,
  );
  return { ...ended, teardowns };
}

/** Ends an attempt or destroy whose run never collected the result. The job's mailbox keeps its outputs for two days. */
export async function settleCommand(
  ports: WorkerPorts,
  command: CommandRecord,
  ledger: Pick<LedgerLine, 'external' | 'left'>,
): Promise<CommandRecord> {
  const ended = withAbandonedAttempt(command, ledger);
  const { begun } = command;
  if (!begun || ended.last?.run !== begun.run || ended.last.at !== begun.at) return ended;
  const record = ledger.external?.run === begun.run ? ledger.external : undefined;
  const found = record && (await readOutcome(requireToolPorts(ports), record, stackResult));
  const written = typeof found === 'object' && found.did !== 'planned' ? found.outputs : undefined;
  return endRun(ports, command, ended.last.outcome, written);
}

const maxOverwritten = 10;

/** Outputs that the command wrote and then overwrote, such as `id=a, id=b`. They may be progress notes rather than ids, so `destroy` is not run with them. */
function overwrittenValues({ redactor }: WorkerPorts, written: Written): string | undefined {
  const all = Object.entries(written ?? {}).flatMap(([name, { sensitive, earlier = [] }]) =>
    earlier.map((value) => shownValues({ [name]: { value: redactor.mask(value), sensitive } }, 'an earlier value of ')),
  );
  const more = all.length > maxOverwritten ? [`and ${all.length - maxOverwritten} more`] : [];
  return [...distinct(all.slice(0, maxOverwritten)), ...more].join(', ') || undefined;
}

export const overwrittenNote = (values: string): string =>
  `A run that failed also wrote ${values}, and \`destroy\` gets only the last value. Remove by hand what these name`;

/** An output that contains a known secret stays sensitive in runs that do not know it. */
function outputsOf({ redactor }: WorkerPorts, { outputs: declared }: CommandAttempt, written: Written): CommandValues {
  const outputs = Object.entries(written ?? {}).flatMap(([name, output]) => {
    if (declared && !Object.hasOwn(declared, name)) return [];
    const value = String(output.value);
    return [[name, { value, sensitive: declared?.[name]?.sensitive || output.sensitive || redactor.contains(value) }]];
  });
  return Object.fromEntries(outputs);
}

interface Attempted {
  readonly own: Teardown;
  readonly values: SealedValues;
  readonly declared: readonly string[];
  /** The job reported what the command wrote. */
  readonly isKnown: boolean;
}

/** Replaces the last good outputs. What a failed run wrote or named stays, unless the new values repeat it. */
function afterSuccess(ports: WorkerPorts, earlier: readonly Teardown[], attempted: Attempted): Teardown[] {
  const { values, isKnown } = attempted;
  // Outputs that were lost cannot replace any.
  if (!isKnown && attempted.declared.length > 0) return afterFailure(ports, earlier, attempted);
  const others = earlier.filter((teardown) => teardown.origin !== 'succeeded' && !isRepeated(ports, teardown, values));
  return [recorded(ports, attempted, 'succeeded', values.outputs), ...others];
}

/** A run that wrote nothing new worked on what an earlier one made, if anything. Otherwise it made something else. */
function afterFailure(ports: WorkerPorts, earlier: readonly Teardown[], attempted: Attempted): Teardown[] {
  const { values, declared } = attempted;
  const kept = earlier.filter((teardown) => teardown.origin !== 'tried' || !isRepeated(ports, teardown, values));
  const base = kept.find(
    (teardown) => teardown.origin !== 'tried' && isPartOf(values.outputs, outputsIn(ports, teardown)),
  );
  const before = base && openValues(ports, base);
  if (!base || !before) {
    const origin = Object.keys(values.outputs).length > 0 ? 'wrote' : 'tried';
    const others = kept.filter((teardown) => teardown.origin === 'succeeded' || !isRepeated(ports, teardown, values));
    return [...others, recorded(ports, attempted, origin, values.outputs)];
  }
  // With other variables, output names or files, the new `destroy` might not find what the earlier run made.
  const continues =
    isSameValues(before.variables, values.variables) &&
    (earlier.some(({ hasFailed }) => hasFailed) || readsSame(base, attempted.own)) &&
    Object.keys(before.outputs).every((name) => declared.includes(name));
  const next = recorded(ports, attempted, continues ? base.origin : 'tried', before.outputs);
  return continues ? kept.map((teardown) => (teardown === base ? next : teardown)) : [...kept, next];
}

/** Whether an attempt with these values worked on the same thing as the failed run of this teardown. */
function isRepeated(ports: WorkerPorts, teardown: Teardown, now: SealedValues): boolean {
  const before = openValues(ports, teardown);
  if (!before) return teardown.origin === 'tried' || Object.keys(now.outputs).length > 0;
  // A run often fails on a wrong credential, and its `destroy` would fail on it for ever.
  const replaced = Object.entries(replacedVariables(teardown, before, now.variables));
  if (replaced.some(([path, { sensitive }]) => !sensitive || path === targetPath)) return false;
  return teardown.origin === 'tried' || isPartOf(before.outputs, now.outputs);
}

const hasSameCommand = ({ destroy: a }: Teardown, { destroy: b }: Teardown): boolean =>
  a.path === b.path && shownCommand(a.text) === shownCommand(b.text);

const hasSameFiles = ({ destroy: earlier }: Teardown, { destroy }: Teardown): boolean =>
  earlier.files === undefined || earlier.files === destroy.files;

/** Whether both `destroy` commands read the same files. If the command was edited, a changed tree counts as part of the fix. */
function readsSame(earlier: Teardown, next: Teardown): boolean {
  const { tree } = earlier.destroy;
  const isOtherTree = tree !== undefined && tree !== next.destroy.tree && hasSameCommand(earlier, next);
  return hasSameFiles(earlier, next) && !isOtherTree;
}

function recorded(
  ports: WorkerPorts,
  { own, values, declared, isKnown }: Attempted,
  origin: Teardown['origin'],
  outputs: CommandValues,
): Teardown {
  const unrecorded = declared.filter((name) => !isKnown || !Object.hasOwn(outputs, name));
  const teardown = { ...own, origin, ...(unrecorded.length > 0 && { unrecorded }) };
  return sealValues(ports, teardown, { variables: values.variables, outputs });
}

/** Gives a teardown the new attempt's `destroy`. Otherwise a mistake in that of a failed run could never be corrected. */
function corrected(ports: WorkerPorts, teardown: Teardown, { own, values }: Attempted): Teardown {
  const { hasFailed: _hasFailed, checkout: _checkout, ...kept } = teardown;
  const before = openValues(ports, teardown);
  if (!before) return teardown;
  const { destroy, commit, checkout } = own;
  // The new attempt's `target` need not name what this one made.
  const { [targetPath]: _target, ...added } = values.variables;
  const sources = distinct([teardown, own].flatMap((part) => part.sources ?? []));
  const uses = distinct([teardown, own].flatMap(resourcesUsedBy));
  return sealValues(
    ports,
    { ...kept, destroy, commit, sources, uses, ...definedFields({ checkout }) },
    { variables: { ...added, ...before.variables }, outputs: before.outputs },
  );
}

const distinct = <T>(items: readonly T[]): T[] => [
  ...new Map(items.map((item) => [canonicalJson(item), item])).values(),
];

const outputsIn = (ports: WorkerPorts, teardown: Teardown): CommandValues => openValues(ports, teardown)?.outputs ?? {};

/** The teardowns share a ledger item with two attempts. */
const [maxTeardowns, maxBytes] = [20, 110 * 1024];

/** Drops the oldest of what failed runs left, until the rest fits. */
export function withinLimits(command: CommandRecord): CommandRecord {
  const { teardowns = [] } = command;
  const oldest = teardowns.slice(0, -1).find(({ origin }) => origin !== 'succeeded');
  if (!oldest || (teardowns.length <= maxTeardowns && canonicalJson(teardowns).length <= maxBytes)) return command;
  return withinLimits({ ...command, teardowns: teardowns.filter((teardown) => teardown !== oldest) });
}

/** Names the values and commands that a removal would have used before an attempt, and no longer uses. */
export function droppedTeardowns(ports: WorkerPorts, before: CommandRecord, after: CommandRecord): string | undefined {
  const [earlier, remaining] = [teardownsOf(before), teardownsOf(after)];
  const left = remaining.flatMap((teardown) => openValues(ports, teardown) ?? []);
  const values = earlier
    .map((teardown) => shownValues(droppedValues(teardown, openValues(ports, teardown), left), 'the earlier value of '))
    .filter(Boolean);
  // A name can also be written into the command or its files. One that failed is being corrected.
  const commands = earlier
    .filter((teardown) => !earlier.some((other) => other.hasFailed && hasSameCommand(teardown, other)))
    .filter((teardown) => !remaining.some((other) => hasSameCommand(teardown, other) && hasSameFiles(teardown, other)))
    .map((teardown) => {
      const text = `\`${foreignText(shownCommand(teardown.destroy.text).slice(0, 100))}\``;
      return remaining.some((other) => hasSameCommand(teardown, other)) ? `the earlier files of ${text}` : text;
    });
  const notes = [
    ...(values.length > 0 ? [`\`destroy\` no longer gets ${distinct(values).join('; ')}.`] : []),
    ...(commands.length > 0 ? [`A removal no longer runs ${distinct(commands).join(', ')}.`] : []),
  ];
  const dropped = notes.length > 0 ? [...notes, 'Remove by hand anything that only this would have removed.'] : [];
  const added = remaining.flatMap(({ run, overwritten }) =>
    overwritten !== undefined && run === before.begun?.run ? `${overwrittenNote(overwritten)}.` : [],
  );
  return [...dropped, ...distinct(added)].join(' ') || undefined;
}

function droppedValues(
  teardown: Teardown,
  values: SealedValues | undefined,
  left: readonly SealedValues[],
): CommandValues {
  if (!values) return {};
  const replaced = (left.length > 0 ? left : [{ variables: {} }]).map(({ variables }) =>
    replacedVariables(teardown, values, variables),
  );
  const [fewest] = replaced.sort((a, b) => Object.keys(a).length - Object.keys(b).length);
  return { ...fewest, ...(!left.some(({ outputs }) => isPartOf(values.outputs, outputs)) && values.outputs) };
}

/** What tells a teardown from the others of its line. */
export function shownTeardown(ports: WorkerPorts, teardown: Teardown): string {
  const values = openValues(ports, teardown);
  return values ? shownValues({ ...replacedVariables(teardown, values, {}), ...values.outputs }) : '';
}

/** Such as `env.APP=shop, id=app-71, token`. A sensitive value has only its name. */
const shownValues = (values: CommandValues, beforeSensitive = ''): string =>
  Object.entries(values)
    .map(([name, { value, sensitive }]) =>
      sensitive ? `${beforeSensitive}${name}` : `${name}=${foreignText(value.slice(0, 100))}`,
    )
    .join(', ');
