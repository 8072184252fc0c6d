/** Reduces a target's state to values by field. */
import { isPlainMap } from '../../../shared/json/json-value.ts';

/** Values by field, such as `neon.projects[shop].branches[main].protected`. */
export type Facts = Readonly<Record<string, string>>;

/** Replaces the parts of a text that differ between two right results. */
export type Normalize = (text: string) => string;

/** The first of these that an item has, unless generated, names it, so that an added item does not move the others. */
export const namingKeys = ['id', 'key', 'code', 'line', 'name', 'event', 'path', 'environment', 'kind'];

/** Neon's log of operations, and ids that are numbers. */
const isBookkeeping = (key: string, value: unknown): boolean =>
  key === 'operations' || (/^id$|Id$/.test(key) && typeof value === 'number');

/** Every value of a target's state. */
export function stateFacts(field: string, state: unknown, normalize: Normalize): Facts {
  const facts: Record<string, string> = {};
  function visit(at: string, value: unknown): void {
    if (Array.isArray(value) && value.every(isPlainMap))
      for (const [name, item] of named(value, normalize)) visit(`${at}[${name}]`, item);
    else if (isPlainMap(value))
      for (const [name, item] of Object.entries(value))
        visit(`${at}.${normalize(name)}`, isBookkeeping(name, item) ? undefined : item);
    else if (value !== undefined) facts[at] = normalize(JSON.stringify(value));
  }
  visit(field, state);
  return facts;
}

/** What a step did to a state. A difference then shows in the step that made it, and not in all that follow. */
export const changedFacts = (before: Facts, after: Facts): Facts =>
  Object.fromEntries(
    Object.keys({ ...before, ...after })
      .filter((field) => before[field] !== after[field])
      .map((field) => [field, after[field] ?? '<removed>']),
  );

function named(items: readonly Readonly<Record<string, unknown>>[], normalize: Normalize): [string, unknown][] {
  const counts = new Map<string, number>();
  return items.map((item) => {
    const names = namingKeys.flatMap((key) => (typeof item[key] === 'string' ? [normalize(item[key])] : []));
    const name = names.find((text) => !/<id>|<hash>/.test(text)) ?? '';
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return [count > 1 || name === '' ? `${name}#${count}` : name, item];
  });
}
