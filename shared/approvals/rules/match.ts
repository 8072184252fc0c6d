/** Whether a rule matches an effect. `deny` and `review` match whatever may be meant; `allow` only what certainly is. */

import type { RuleAction, RuleMatch } from '../../model/config/rule.ts';
import { matchesGlob, normalizedPath } from '../../text/name-glob.ts';
import type { Subject } from './subjects.ts';

type Globs = readonly string[];

const matchesAny = (globs: Globs | undefined, names: readonly string[]): boolean =>
  globs?.some((glob) => names.some((name) => matchesGlob(glob, name))) ?? true;

/** The keys that can be decided without a plan. */
export const matchesLine = ({ line, op }: RuleMatch, of: Pick<Subject, 'line' | 'ops'>): boolean =>
  matchesAny(line, [of.line]) && matchesAny(op, of.ops);

/** For `deny` and `review`. */
export const mayMatch = (match: RuleMatch, subject: Subject): boolean =>
  mayMatchAs(match, subject) ||
  // Compared as an update by itself, because `path` always matches a replacement.
  (subject.changesValue === true && mayMatchAs(match, { ...subject, actions: ['update'], implied: [] }));

function mayMatchAs(match: RuleMatch, subject: Subject): boolean {
  const { action, address, path } = match;
  return (
    matchesLine(match, subject) &&
    matchesAny(match.type, subject.types) &&
    matchesAny(action, [...subject.actions, ...subject.implied]) &&
    (match.schema === undefined || subject.schema !== undefined) &&
    (address?.some((glob) => mayBeAt(glob, subject)) ?? true) &&
    (path?.some((glob) => mayChange(pathIn(subject, glob), subject)) ?? true)
  );
}

/** For `allow`. */
export function fullyMatches(match: RuleMatch, subject: Subject): boolean {
  const { action, address, path } = match;
  const isListed = (one: RuleAction): boolean => matchesAny(action, one === 'adopt' ? [one, 'update'] : [one]);
  return (
    matchesLine(match, subject) &&
    matchesAny(match.type, subject.types) &&
    match.schema === undefined &&
    subject.actions.every(isListed) &&
    (address === undefined || placesOf(subject).every((names) => address.some((glob) => isAt(glob, names, subject)))) &&
    (path === undefined ||
      changesOnly(
        path.map((glob) => pathIn(subject, glob)),
        subject,
      ))
  );
}

/** Whether `address` pins the resource without the line's help. An address within a stack does not say which stack. */
export function namesResource({ address = [] }: RuleMatch, subject: Subject): boolean {
  const [names = []] = placesOf(subject);
  const { inStack } = subject;
  return address.some(
    (glob) => /[^*]/.test(glob) && isAt(glob, names, subject) && !(inStack && isAt(glob, [inStack.address], subject)),
  );
}

/** The spellings of the resource's address, and of the one that it moves from. */
function placesOf({ resource, inStack }: Subject): string[][] {
  if (!inStack) return [[resource]];
  const { stack, address, former } = inStack;
  return [address, ...(former === undefined ? [] : [former])].map((one) => [one, `${stack}/${one}`, stack]);
}

/** As with `-target`, an address in a stack includes the instances and modules below it. */
const isAt = (glob: string, names: readonly string[], { inStack }: Subject): boolean =>
  matchesAny([glob], names) ||
  (inStack !== undefined && matchesAny([`${glob}.*`, `${glob}[*`, `${glob} (deposed *`], names.slice(0, 2)));

const moduleIndex = /(\bmodule\.[\w-]+)\[(?:\d+|"(?:[^"\\]|\\.)*")\]/g;

function mayBeAt(glob: string, subject: Subject): boolean {
  const { resource, placeholders } = subject;
  // A module gains an index with `count` or `for_each`.
  const spellings = placesOf(subject).flatMap((names) => [names, names.map((one) => one.replace(moduleIndex, '$1'))]);
  if (placeholders.length === 0) return spellings.some((names) => isAt(glob, names, subject));
  return mayStartWith(glob, resource.slice(0, Math.min(...placeholders.map((mark) => resource.indexOf(mark)))));
}

/** Whether some text that matches the glob starts with the prefix. */
function mayStartWith(glob: string, prefix: string): boolean {
  const [start = ''] = glob.split('*', 1);
  return start.startsWith(prefix) || (start !== glob && prefix.startsWith(start));
}

/** A Kubernetes Secret's `stringData` is planned as `data`. */
function pathIn({ types }: Subject, glob: string): string {
  const path = normalizedPath(glob);
  return types.includes('Secret') ? path.replace(/^stringData(?![\w-])/, 'data') : path;
}

const isWithin = (glob: string, path: string): boolean => matchesAny([glob, `${glob}.*`], [path]);

const wholeResource: readonly RuleAction[] = ['create', 'delete', 'replace'];
const stateOnly: readonly RuleAction[] = ['import', 'forget', 'move'];

function mayChange(glob: string, { actions, implied, paths }: Subject): boolean {
  // mutation-point: rules.whole-resource
  if ([...actions, ...implied].some((action) => wholeResource.includes(action))) return true;
  if (paths.length === 0) return !actions.every((action) => stateOnly.includes(action));
  // A block is a list in the plan, even where the configuration allows only one.
  const spellings = paths.map(normalizedPath).flatMap((path) => [path, path.replaceAll(/\.\d+(?=\.|$)/g, '')]);
  return spellings.some((path) => isWithin(glob, path) || mayStartWith(glob, `${path}.`));
}

function changesOnly(globs: Globs, { actions, implied, paths }: Subject): boolean {
  if (paths.length === 0 || [...actions, ...implied].some((one) => one === 'delete' || stateOnly.includes(one)))
    return false;
  // mutation-point: rules.every-path
  return paths.every((path) => globs.some((glob) => isWithin(glob, normalizedPath(path))));
}
