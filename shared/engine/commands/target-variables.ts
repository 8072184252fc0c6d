/** Which variables may name the thing that a `destroy` command removes. */

import { outputVariable } from '../../model/iac/command-work.ts';
import type { Teardown } from '../../model/ledger/teardown.ts';
import type { CommandValues, SealedValues } from './values.ts';

/** Those that `destroy` mentions. If it mentions no value, a script may read any, but one that holds the commit is only a version. */
function targetVariables({ destroy, commit }: Teardown, { variables, outputs }: SealedValues): CommandValues {
  const text = [destroy.text].flat().join(' ');
  const mentioned = new Set([...text.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name));
  const given = Object.entries(variables).filter(([path]) => path.startsWith('env.'));
  const named = given.filter(([path]) => mentioned.has(path.slice('env.'.length)));
  const namesOutput = Object.keys(outputs).some((name) => mentioned.has(`${outputVariable}_${name.toUpperCase()}`));
  // A credential says how to reach the target, not which one it is.
  if (namesOutput || named.some(([, { sensitive }]) => !sensitive)) return Object.fromEntries(named);
  return Object.fromEntries(given.filter(([, { value }]) => !value.includes(commit.slice(0, 7))));
}

/** The teardown's target variables whose value `now` lacks. A variable that was only renamed keeps its value. */
export function replacedVariables(teardown: Teardown, values: SealedValues, now: CommandValues): CommandValues {
  const isKept = (path: string, value: string): boolean =>
    now[path] ? now[path].value === value : Object.values(now).some((one) => one.value === value);
  return Object.fromEntries(
    Object.entries(targetVariables(teardown, values)).filter(([path, { value }]) => !isKept(path, value)),
  );
}
