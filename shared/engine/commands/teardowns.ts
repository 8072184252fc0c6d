/** Keeps a line's teardowns up to date as its attempts end. */

import { stackResult } from '../../iac/jobs/outcome-codec.ts';
import { readOutcome } from '../../iac/jobs/worker-mailbox.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { StackOutput } from '../../model/iac/tool-work.ts';
import {
  type CommandAttempt,
  type CommandEntry,
  type CommandOutcome,
  endAttempt,
  withAbandonedAttempt,
} from '../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { resourcesUsedBy, type Teardown, teardownOf, teardownsOf } from '../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { foreignText } from '../../text/foreign-text.ts';
import { requireToolPorts } from '../stacks/job.ts';
import { type CommandValues, openValues, type SealedValues, sealValues } from './values.ts';

/** What a job found in `$LOCKKEEPER_OUTPUT`. Undefined if it gave no result. */
export type Written = Readonly<Record<string, StackOutput>> | undefined;

/** Ends the begun attempt, and records what it leaves to `destroy`. */
export function endRun(
  ports: WorkerPorts,
  command: CommandEntry,
  outcome: CommandOutcome | 'not-run',
  written: Written,
): CommandEntry {
  const { begun } = command;
  if (!begun || outcome === 'not-run') return endAttempt(command, outcome);
  const outputs = outputsOf(ports, begun, written);
  const variables = openValues(ports, begun)?.variables ?? {};
  const attempt = outcome === 'succeeded' ? sealValues(ports, begun, { variables, outputs }) : begun;
  const { teardowns: _earlier, ...ended } = endAttempt({ ...command, begun: attempt }, outcome);
  const own = teardownOf(begun, 'tried');
  if (!own) return ended;
  const declared = Object.keys(begun.outputs ?? {});
  const attempted = { own, values: { variables, outputs }, declared, isKnown: written !== undefined };
  const merge = outcome === 'succeeded' ? afterSuccess : afterFailure;
  const teardowns = merge(ports, teardownsOf(command), attempted);
  return { ...ended, teardowns: teardowns.map((one) => (one.hasFailed ? corrected(ports, one, attempted) : one)) };
}

/** Ends an attempt or destroy whose run never collected the result. The job's mailbox keeps its outputs for two days. */
export async function settleCommand(
  ports: WorkerPorts,
  command: CommandEntry,
  ledger: Pick<LedgerLine, 'external' | 'left'>,
): Promise<CommandEntry> {
  const ended = withAbandonedAttempt(command, ledger);
  const { begun } = command;
  if (!begun || ended.last?.run !== begun.run || ended.last.at !== begun.at) return ended;
  const record = ledger.external?.run === begun.run ? ledger.external : undefined;
  const found = record && (await readOutcome(requireToolPorts(ports), record, stackResult));
  const written = typeof found === 'object' && found.did !== 'planned' ? found.outputs : undefined;
  return endRun(ports, command, ended.last.outcome, written);
}

/** An output that contains a known secret stays sensitive in runs that do not know it. */
function outputsOf({ redactor }: WorkerPorts, { outputs: declared }: CommandAttempt, written: Written): CommandValues {
  const outputs = Object.entries(written ?? {}).flatMap(([name, one]) => {
    if (declared && !Object.hasOwn(declared, name)) return [];
    const value = String(one.value);
    return [[name, { value, sensitive: declared?.[name]?.sensitive || one.sensitive || redactor.contains(value) }]];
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

/** Replaces the last good outputs. What a failed run wrote stays, unless the new outputs repeat it. */
function afterSuccess(ports: WorkerPorts, earlier: readonly Teardown[], attempted: Attempted): Teardown[] {
  const { values, isKnown } = attempted;
  // Outputs that were lost cannot replace any.
  if (!isKnown && attempted.declared.length > 0) return afterFailure(ports, earlier, attempted);
  const others = earlier.filter((one) => one.origin === 'wrote' && !isPartOf(outputsIn(ports, one), values.outputs));
  return [recorded(ports, attempted, 'succeeded', values.outputs), ...others];
}

/** A run that wrote nothing new worked on what an earlier one made, if anything. Otherwise it made something else. */
function afterFailure(ports: WorkerPorts, earlier: readonly Teardown[], attempted: Attempted): Teardown[] {
  const { values, declared } = attempted;
  const kept = earlier.filter(({ origin }) => origin !== 'tried');
  const base = kept.find((one) => isPartOf(values.outputs, outputsIn(ports, one)));
  const before = base && openValues(ports, base);
  if (!base || !before) {
    const origin = Object.keys(values.outputs).length > 0 ? 'wrote' : 'tried';
    const others = kept.filter(
      (one) => origin === 'tried' || one.origin === 'succeeded' || !isPartOf(outputsIn(ports, one), values.outputs),
    );
    return [...others, recorded(ports, attempted, origin, values.outputs)];
  }
  // With other variables or output names, the new `destroy` might not find what the earlier run made.
  const continues =
    isSameValues(before.variables, values.variables) &&
    Object.keys(before.outputs).every((name) => declared.includes(name));
  const next = recorded(ports, attempted, continues ? base.origin : 'tried', before.outputs);
  return continues ? kept.map((one) => (one === base ? next : one)) : [...kept, next];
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

/** Without this, a mistake in the `destroy` of a failed run could never be corrected. */
function corrected(ports: WorkerPorts, teardown: Teardown, { own, values }: Attempted): Teardown {
  const { hasFailed: _hasFailed, checkout: _checkout, ...kept } = teardown;
  const before = openValues(ports, teardown);
  if (!before) return teardown;
  const { destroy, commit, checkout } = own;
  const sources = distinct([teardown, own].flatMap((one) => one.sources ?? []));
  const uses = distinct([teardown, own].flatMap(resourcesUsedBy));
  return sealValues(
    ports,
    { ...kept, destroy, commit, sources, uses, ...definedFields({ checkout }) },
    { variables: { ...values.variables, ...before.variables }, outputs: before.outputs },
  );
}

const distinct = <T>(items: readonly T[]): T[] => [...new Map(items.map((one) => [canonicalJson(one), one])).values()];

const outputsIn = (ports: WorkerPorts, teardown: Teardown): CommandValues => openValues(ports, teardown)?.outputs ?? {};

const isPartOf = (part: CommandValues, whole: CommandValues): boolean =>
  Object.entries(part).every(([name, { value }]) => whole[name]?.value === value);

export const isSameValues = (a: CommandValues, b: CommandValues): boolean => isPartOf(a, b) && isPartOf(b, a);

/** The teardowns share a ledger item with two attempts. */
const [maxTeardowns, maxBytes] = [20, 110 * 1024];

/** Drops the oldest of what failed runs wrote, until the rest fits. */
export function withinLimits(command: CommandEntry): CommandEntry {
  const { teardowns = [] } = command;
  const oldest = teardowns.slice(0, -1).find(({ origin }) => origin === 'wrote');
  if (!oldest || (teardowns.length <= maxTeardowns && canonicalJson(teardowns).length <= maxBytes)) return command;
  return withinLimits({ ...command, teardowns: teardowns.filter((one) => one !== oldest) });
}

/** Names the outputs that `destroy` would have got before an attempt, and no longer gets. */
export function droppedOutputs(ports: WorkerPorts, before: CommandEntry, after: CommandEntry): string | undefined {
  const remaining = teardownsOf(after).map((one) => outputsIn(ports, one));
  const dropped = teardownsOf(before)
    .map((one) => outputsIn(ports, one))
    .filter((outputs) => Object.keys(outputs).length > 0 && !remaining.some((kept) => isPartOf(outputs, kept)));
  return dropped.length === 0
    ? undefined
    : `\`destroy\` no longer gets ${[...new Set(dropped.map(shownOutputs))].join('; ')}. Remove by hand anything that only these outputs name.`;
}

/** Such as `id=app-71, token`. A sensitive output has only its name. */
export const shownOutputs = (outputs: CommandValues): string =>
  Object.entries(outputs)
    .map(([name, { value, sensitive }]) => (sensitive ? name : `${name}=${foreignText(value.slice(0, 100))}`))
    .join(', ');
