/** The outputs of a line that a rollback leaves as it is. */

import type { Scalar } from '../../model/config/plan.ts';
import { commandEntryIn, commandSettingsOf } from '../../model/kinds/command.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { CommandOutcome } from '../../model/ledger/command-entry.ts';
import { isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { foreignText } from '../../text/quoted.ts';
import { openValues, resultWithOutputs } from '../commands/records/values.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';

export interface Recorded {
  readonly result: LineResult;
  readonly secret?: Readonly<Record<string, Scalar>> | undefined;
  /** Outputs that differ from those in the earlier release, such as the tag of an image that the command built. */
  readonly changed: readonly string[];
  /** The watched files that are new or edited since then: the migrations that stay applied. */
  readonly files: readonly string[];
  /** How a command's last run ended. */
  readonly outcome?: CommandOutcome;
}

export function recordedBy(ports: WorkerPorts, run: Run, line: RunLine, ledger: LedgerLine | undefined): Recorded {
  const { released } = line.spec.rollback ?? {};
  const entries = (ledger?.entries ?? []).filter((entry) => !isOrphan(entry));
  const last = commandEntryIn(ledger)?.record.last;
  if (!last) {
    const outputs = entries.map((entry) => describeEntry(entry).released).find(Boolean)?.outputs ?? {};
    const changed = Object.keys(outputs).filter((name) => outputs[name] !== released?.outputs?.[name]);
    return { result: { ...unselectedResult, outputs }, changed, files: [] };
  }
  const [now, then] = [openValues(ports, last)?.outputs ?? {}, released && openValues(ports, released)?.outputs];
  const outcome = resultWithOutputs({ ports, run, line, op: opOf(ports, line.spec) }, last, unselectedResult);
  const earlier = commandSettingsOf(line.spec)?.files;
  return {
    ...('result' in outcome ? outcome : { result: unselectedResult }),
    changed: Object.keys(now).filter((name) => now[name]?.value !== then?.[name]?.value),
    outcome: last.outcome,
    files: Object.entries(last.files ?? {})
      .flatMap(([path, digest]) => (earlier?.[path] === digest ? [] : foreignText(path)))
      .sort()
      .reverse(),
  };
}

/** For a stack or resource. Its plan has the values that the `changed` outputs would get, not those that they keep. */
export function currentOutputs(
  { spec }: RunLine,
  { result, secret }: Pick<Recorded, 'result' | 'secret'>,
  changed: readonly string[],
): Recorded {
  const unchanged = <T>(values: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(values).filter(([name]) => !changed.includes(name)));
  const same = unchanged(result.outputs);
  // A receipt does not tell a list from a text that looks like one.
  const current = Object.entries(spec.rollback?.current ?? {}).filter(
    ([name, value]) =>
      !Object.hasOwn(same, name) && (Object.hasOwn(result.outputs, name) || !/^[[{]/.test(String(value))),
  );
  return {
    result: {
      ...result,
      ...(result.once && { once: unchanged(result.once) }),
      outputs: { ...same, ...Object.fromEntries(current) },
    },
    secret: secret && unchanged(secret),
    changed: [...new Set([...changed, ...current.map(([name]) => name)])],
    files: [],
  };
}
