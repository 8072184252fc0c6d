/** Whether another line may provide what a teardown removes. A wrong yes postpones it, while a wrong no deletes something live. */

import type { CommandEntry, Teardown } from '../../../model/ledger/command-entry.ts';
import { possibleTeardowns } from '../../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { inferred } from '../inferred-target/infer.ts';
import type { Comparison, Likeness, OpenedTeardown } from '../records/opened-teardown.ts';
import { declaredTarget, targetPath } from '../records/opened-teardown.ts';
import { type CommandValues, hasValue, openValues, type SealedValues } from '../records/values.ts';

/** Exact if both lines declare `target`. */
export async function compareWithCommand(
  ports: WorkerPorts,
  ours: OpenedTeardown,
  other: CommandEntry,
  how: Comparison,
): Promise<Likeness> {
  const own = declaredTarget(ours.given);
  const theirs = possibleTeardowns(other.record).map((teardown) => {
    const values = openValues(ports, teardown);
    return values && declaredTarget(values);
  });
  if (own !== undefined && theirs.includes(own)) return 'same';
  if (own !== undefined && theirs.length > 0 && !theirs.includes(undefined)) return 'other';
  const isShared =
    own === undefined
      ? Object.values({ ...ours.given.variables, ...ours.given.outputs }).some(({ value }) => theirs.includes(value))
      : hasValue(ports, other.record.begun ?? other.record.last, own);
  return isShared ? 'same' : inferred.likeness(ports, ours, other, how);
}

/** The teardown's target variables whose value `now` lacks. A variable that was only renamed keeps its value. */
export function replacedVariables(teardown: Teardown, values: SealedValues, now: CommandValues): CommandValues {
  const target = values.variables[targetPath];
  const naming = target?.value ? { [targetPath]: target } : inferred.variables(teardown, values);
  const isKept = (path: string, value: string): boolean =>
    now[path] ? now[path].value === value : Object.values(now).some((variable) => variable.value === value);
  return Object.fromEntries(Object.entries(naming).filter(([path, { value }]) => !isKept(path, value)));
}
