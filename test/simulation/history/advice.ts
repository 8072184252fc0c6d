/** Finds the commands that a result suggests. */

/** Commands that change something. `accept` and `absorb` are left out: they change what a scope declares. */
const followed = new Set(['adopt', 'apply', 'destroy', 'forget', 'move', 'prune', 'reconcile', 'recreate', 'retry']);

/** The words of each suggested command, without the program's name. Those with a `<placeholder>` need the user's choice. */
export function suggestionsIn(text: string): string[][] {
  const commands = new Set([...text.matchAll(/`lockkeeper ([^`<]+)`/g)].map(([, command = '']) => command));
  return [...commands]
    .map((command) => [...command.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? ''))
    .filter(([verb = '']) => followed.has(verb));
}

/** The value of a flag. */
export const flagOf = (words: readonly string[], flag: string): string | undefined => (words.includes(flag) ? words[words.indexOf(flag) + 1] : undefined);
