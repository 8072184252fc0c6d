/** Whether another line may provide what a teardown removes. A wrong yes postpones it, while a wrong no deletes something live. */

import { canonicalJson } from '../../../json/canonical-json.ts';
import type { Scalar } from '../../../model/config/plan.ts';
import { outputVariable } from '../../../model/iac/command-work.ts';
import type { CommandAttempt, CommandEntry, Teardown } from '../../../model/ledger/command-entry.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import { possibleTeardowns } from '../../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { plainVariables } from '../../stacks/state/inputs.ts';
import { textOf } from '../records/destroy-scripts.ts';
import {
  type Comparison,
  declaredTarget,
  isSameTeardown,
  type Likeness,
  type OpenedTeardown,
  openTeardown,
} from '../records/opened-teardown.ts';
import { type CommandValues, hasValue, type SealedValues } from '../records/values.ts';
import { isSetting, partsOf, type Target, targetOf, withoutCommit } from './read-target.ts';

export async function inferLikeness(
  ports: WorkerPorts,
  ours: OpenedTeardown,
  { record: command, label }: CommandEntry,
  { isSameScope, read, ownLabel }: Comparison,
): Promise<Likeness> {
  const latest = command.begun ?? command.last;
  const found: Likeness[] = [];
  for (const teardown of possibleTeardowns(command)) {
    const theirs = await openTeardown(ports, teardown, isSameScope ? read : undefined);
    const isTwin = isSameTeardown(ports, ours.teardown, teardown);
    found.push(isTwin ? 'same' : compareTeardowns(ours, theirs, isSameScope));
  }
  if (latest && !latest.destroy && hasTarget(ports, ours, latest, { isSameScope, runsSame: ownLabel === label }))
    return 'same';
  return (['same', 'similar'] as const).find((likeness) => found.includes(likeness)) ?? 'other';
}

const isWithin = (some: readonly string[], all: readonly string[]): boolean => {
  const parts = new Set(partsOf(all));
  return partsOf(some).every((part) => parts.has(part));
};

/** What identifies a target: the values that `destroy` mentions, or else all. */
const namesOf = ({ mentioned, literals, values }: Target): string[] =>
  mentioned.length > 0 ? [...mentioned, ...literals] : [...(values.length > 0 ? values : literals)];

function compareTeardowns(ours: OpenedTeardown, theirs: OpenedTeardown, isSameScope: boolean): Likeness {
  const [{ destroy, commit }, other] = [ours.teardown, theirs.teardown];
  const isSameCommand =
    canonicalJson(destroy.text) === canonicalJson(other.destroy.text) && destroy.path === other.destroy.path;
  // A run that has not returned its outputs may yet return the same.
  const lacksOutputs = other.origin === 'tried' && Object.keys(theirs.given.outputs).length === 0;
  const a = targetOf(ours.teardown, { ...ours.given, ...(lacksOutputs && { outputs: {} }) }, ours.scripts);
  const b = targetOf(other, theirs.given, isSameCommand && theirs.scripts.size === 0 ? ours.scripts : theirs.scripts);
  const [ofA, ofB] = [
    a.values.map((value) => withoutCommit(value, commit)),
    b.values.map((value) => withoutCommit(value, other.commit)),
  ];
  const known = [...b.mentioned, ...b.literals, ...b.values];
  const sharesValue = ofA.some((value) => ofB.includes(value));
  const covers = (names: readonly string[], all: readonly string[]): boolean =>
    partsOf(names).length > 0 && isWithin(names, all);
  // A line that was split off has a part of the target.
  const isPart = isSameScope && covers(namesOf(b), [...a.mentioned, ...a.literals]);
  const hasArguments = isSameCommand || covers(a.literals, known);
  const isSame = (): boolean => {
    if (a.mentioned.length > 0) return covers(namesOf(a), isSameCommand && b.mentioned.length > 0 ? namesOf(b) : known);
    if (ofA.length === 0) return hasArguments;
    if (!isSameScope) return ofA.every((value) => ofB.includes(value)) && (hasArguments || a.literals.length === 0);
    // Any of the values or arguments may be the name, and a rename often comes with an edit of the others.
    const agrees = a.literals.length === 0 || isWithin(b.literals, a.literals);
    return covers(a.literals, known) || covers(ofA, [...ofB, ...known]) || (sharesValue && agrees);
  };
  if (isPart || isSame()) return 'same';
  return sharesValue || isSameCommand ? 'similar' : 'other';
}

/** For a line without `destroy`, whose values can only be compared whole. */
function hasTarget(
  ports: WorkerPorts,
  ours: OpenedTeardown,
  attempt: CommandAttempt,
  { isSameScope, runsSame }: { readonly isSameScope: boolean; readonly runsSame: boolean },
): boolean {
  if (!isSameScope && !runsSame) return false;
  const has = (value: string): boolean => hasValue(ports, attempt, value);
  const { mentioned, used, literals, values } = targetOf(ours.teardown, ours.given, ours.scripts);
  // A credential alone names no target, since every line that works on that database has it.
  if (mentioned.length > 0) return (mentioned.every(has) || used.every(has)) && (runsSame || literals.length === 0);
  if (!runsSame) return literals.length > 0 && literals.every(has);
  return values.every(has) || (isSameScope && (values.some(has) || literals.length > 0));
}

const namedTarget = (name: string): Target => ({ mentioned: [name], used: [name], literals: [], values: [name] });

/** A variable that says where a stack is, not what it makes. */
const locationVariable = /region|zone|location|env|stage|project|account|profile|branch|cluster|namespace|version|^pr/i;

/** For a resource, action or stack: whether the teardown has its name, or the value of one of the stack's variables. */
export function namesResource(ports: WorkerPorts, ours: OpenedTeardown, entry: Entry): boolean {
  const { key, label, id } = entry;
  const declared = declaredTarget(ours.given);
  const target = declared === undefined ? targetOf(ours.teardown, ours.given, ours.scripts) : namedTarget(declared);
  const names = partsOf([...namesOf(target), ...target.literals]);
  const endings = [key, withoutStage(label, ours)].flatMap((text) => partsOf([text]).slice(-1));
  const isNamed = [...endings, id].some((ending) => ending !== undefined && names.includes(ending));
  const isGiven = ([name, value]: [string, Scalar]): boolean =>
    typeof value === 'string' && !locationVariable.test(name) && [...names, ...target.used].includes(value);
  if (isNamed || Object.entries(plainVariables(ports, entry)).some(isGiven)) return true;
  return names.length > 0 && isWithin(names, [key, label, id ?? '']);
}

/**
 * A label such as `variable MODE (preview)` ends in a stage, which most commands get too. It points to that resource only if
 * `destroy` also spells out the name.
 */
function withoutStage(label: string, { teardown, scripts }: OpenedTeardown): string {
  const rest = label.replace(/ \([\w-]+\)$/, '');
  const isSpelledOut = (): boolean =>
    isWithin(partsOf([rest]).slice(-1), [textOf(teardown.destroy), ...scripts.values()]);
  return rest === label || isSpelledOut() ? label : rest;
}

const script = /(^|\s)\.\.?\/\S|\.(sh|bash|[cm]?[jt]s|py|rb)\b/;

/**
 * The variables that may name what `destroy` removes: those that it mentions. If it mentions none or runs a script, all but
 * versions and other settings count. Unlike `targetOf`, this runs after every attempt, and so downloads no script.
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
