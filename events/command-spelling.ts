/**
 * A command has a name and a spelling. The name is what JSON's `command` field, pull request comments and the Action use, and the command
 * line accepts it as a hidden alias. The spelling is what `--help` and messages show.
 */

/** The commands whose spelling is not their name. The first name with a spelling is the one that it stands for. */
export const spellings: ReadonlyMap<string, string> = new Map([
  ...inGroup('drift', 'reconcile absorb accept simulate'),
  ['runs', 'run list'],
  ['tool-output', 'run output'],
  ['words', 'run output'],
  ...inGroup('run', 'log receipt diff cancel retry undo withdraw confirm hotfix'),
  ...inGroup('resource', 'adopt recreate prune forget move'),
  ...inGroup('env', 'hold unhold freeze unfreeze clean-up'),
  ...inGroup('state', 'keys recover'),
  ['unsaved-state', 'state unsaved'],
  ...inGroup('aws', 'setup secrets retire'),
  ...inGroup('tools', 'recipes schema completion mcp dispatch merge-preview'),
]);

function inGroup(group: string, names: string): [name: string, spelling: string][] {
  return names.split(' ').map((name) => [name, `${group} ${name}`]);
}

const names: ReadonlyMap<string, string> = new Map(
  [...spellings].reverse().map(([name, spelling]) => [spelling, name]),
);

/** Turns `retry 5d41` into `run retry 5d41`. Text that starts with no such name stays as it is. */
export const spelled = (command: string): string => command.replace(/^[\w-]+/, (name) => spellings.get(name) ?? name);

/** Turns `run retry 5d41` into `retry 5d41`. Text that starts with no such spelling stays as it is. */
export const named = (command: string): string =>
  command.replace(/^([\w-]+)[ \t]+([\w-]+)/, (whole, group: string, word: string) => {
    return names.get(`${group} ${word}`.toLowerCase()) ?? whole;
  });
