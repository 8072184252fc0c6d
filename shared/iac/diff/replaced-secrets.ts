import { redacted } from '../../redact/redactor.ts';
import { attributeDiffs, type Mask, type ResourceValues } from './attributes.ts';

/**
 * The values that a plan replaces with a known secret. They are earlier secrets, even if Lockkeeper never saw them, as after an apply by hand.
 * Register them before anything is rendered: a provider may have copied them to other attributes.
 */
export function replacedSecrets(resources: Iterable<ResourceValues>, mask: Mask): string[] {
  const changed = [...resources]
    .filter(({ before, after }) => before && after)
    .flatMap((values) => attributeDiffs(values).filter((leaf) => leaf.changed));
  return changed.flatMap(({ before, after, sensitive }) => {
    if (sensitive || !isText(before) || !isText(after)) return [];
    const [was, is] = [mask(String(before)), mask(String(after))];
    return is.includes(redacted) ? replacedIn(was.split('\n'), is.split('\n')) : [];
  });
}

const isText = (value: unknown): value is string | number => typeof value === 'string' || typeof value === 'number';

/** Compares masked lines. A secret that merely appears in a new line replaces nothing. */
function replacedIn(before: readonly string[], after: readonly string[]): string[] {
  const [old, fresh] = [new Set(before), new Set(after)];
  const removed = before.filter((line) => !fresh.has(line));
  const added = after.filter((line) => !old.has(line) && line.includes(redacted));
  const count = (lines: readonly string[]): number => lines.join().split(redacted).length;
  if (count(added) <= count(removed)) return [];
  const matched = added.flatMap((line) => removed.flatMap((one) => filledIn(line, one)));
  return (matched.length > 0 ? matched : removed).flatMap((text) => text.split(redacted));
}

/** The parts of `text` at the positions where `template` is masked, if the rest is equal. */
function filledIn(template: string, text: string): string[] {
  const [head = '', ...between] = template.split(redacted);
  const tail = between.pop() ?? '';
  if (!text.startsWith(head) || !text.endsWith(tail)) return [];
  let rest = text.slice(head.length, text.length - tail.length);
  const parts: string[] = [];
  for (const literal of between) {
    const at = rest.indexOf(literal);
    if (at < 0) return [];
    parts.push(rest.slice(0, at));
    rest = rest.slice(at + literal.length);
  }
  return [...parts, rest];
}
