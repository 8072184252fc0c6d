/** Notes on lines, as comments in the plan file and as warnings. Neither repeats itself. */
import { blockLines, type NewLine, oneLine } from './model/line-text.ts';
import type { Note } from './stacks/link-stacks.ts';

interface Annotated {
  readonly line: NewLine;
  readonly notes: readonly Note[];
}

/** The rows of the lines below `changes`, and the messages that sum up their notes. */
export function annotate(written: readonly Annotated[]): { readonly rows: string[]; readonly messages: string[] } {
  const entries = written.flatMap(({ line: { id }, notes }) =>
    [...Map.groupBy(notes, ({ text }) => text)].map(([text, same]) => ({ id, text, full: withDetails(text, same) })),
  );
  const byFull = Map.groupBy(entries, ({ full }) => full);
  const common = [...byFull].flatMap(([full, { length }]) => (length > 1 && length === written.length ? [full] : []));
  const byId = Map.groupBy(entries, ({ id }) => id);
  const comment = (text: string): string => `  # ${oneLine(text)}`;
  const lines = written.flatMap(({ line }) => [
    '',
    ...(byId.get(line.id) ?? []).flatMap(({ full }) => (common.includes(full) ? [] : [comment(full)])),
    ...blockLines(line).map((row) => `  ${row}`),
  ]);
  function say(group: typeof entries, text: string): string {
    const isEvery = group.length > 1 && group.length === written.length;
    return `${isEvery ? 'Every stack' : subject(group.map(({ id }) => id))}: ${text}`;
  }
  const messages = [...Map.groupBy(entries, ({ text }) => text)].flatMap(([text, group]) => {
    const variants = [...Map.groupBy(group, ({ full }) => full)];
    if (variants.length > 3) return [say(group, `${text} The comments in the plan have the names.`)];
    return variants.map(([full, same]) => say(same, full));
  });
  const head = common.length > 0 ? ['', ...common.map((full) => comment(`Every stack: ${full}`))] : [];
  return { rows: [...head, ...lines], messages };
}

function withDetails(text: string, notes: readonly Note[]): string {
  const details = [...new Set(notes.flatMap(({ detail }) => detail ?? []))].join('; ');
  return details === '' ? text : text.replace(/\.(?= |$)/, () => `: ${details}.`);
}

function subject(ids: readonly string[]): string {
  if (ids.length === 1) return `Line ${ids[0]}`;
  return `Lines ${ids.length > 4 ? `${ids.slice(0, 3).join(', ')} and ${ids.length - 3} more` : ids.join(', ')}`;
}
