/** Which variables may name the thing that a `destroy` command removes. */

import { outputVariable } from '../../../model/iac/command-work.ts';
import type { Teardown } from '../../../model/ledger/command-entry.ts';
import { textOf } from '../records/destroy-scripts.ts';
import type { CommandValues, SealedValues } from '../records/values.ts';
import { isSetting } from './read-target.ts';

const script = /(^|\s)\.\.?\/\S|\.(sh|bash|[cm]?[jt]s|py|rb)\b/;

/**
 * The variables that `destroy` mentions. If it mentions none or runs a script, all but versions and other settings count.
 * Unlike `targetOf`, this runs
 * after every attempt, and so downloads no script.
 */
export function targetVariables({ destroy, commit }: Teardown, { variables, outputs }: SealedValues): CommandValues {
  const text = textOf(destroy);
  const mentioned = new Set([...text.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name));
  const given = Object.entries(variables).filter(([path]) => path.startsWith('env.'));
  const named = given.filter(([path]) => mentioned.has(path.slice('env.'.length)));
  const namesOutput = Object.keys(outputs).some((name) => mentioned.has(`${outputVariable}_${name.toUpperCase()}`));
  // A credential says how to reach the target, not which one it is.
  if (!script.test(text) && (namesOutput || named.some(([, { sensitive }]) => !sensitive)))
    return Object.fromEntries(named);
  const names = given.filter(
    ([path, { value }]) => !value.includes(commit.slice(0, 7)) && !isSetting(path, value, commit),
  );
  return Object.fromEntries([...named, ...names]);
}
