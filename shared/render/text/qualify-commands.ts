/** Matches a CLI command in a hint. */
const command = /`lockkeeper ([\w-]+)([^`]*)`/g;
/** Commands that take `--stack`. Others, such as `validate`, only read local files. */
const remoteCommands: ReadonlySet<string> = new Set(
  'absorb accept adopt apply approve cancel confirm destroy diff drift freeze log plan prune receipt reconcile recover recreate reject retry runs show tool-output undo unfreeze unsaved-state withdraw'.split(
    ' ',
  ),
);
/** Commands that also work as pull request comments. */
const commentCommands: ReadonlySet<string> = new Set('accept adopt approve cancel confirm prune reconcile recreate reject retry undo withdraw'.split(' '));

/** Adapts a hint for GitHub or Slack: adds `--stack` to its commands and, on a pull request, the equivalent comment. */
export function qualifyCommands(hint: string, onPullRequest: boolean, stack = '<stack>'): string {
  return hint.replaceAll(command, (whole, verb: string, rest: string) => {
    if (!remoteCommands.has(verb) || / --(stack|sim|local)\b/.test(rest)) return whole;
    const typed = `\`lockkeeper ${verb}${rest} --stack ${stack}\``;
    return onPullRequest && commentCommands.has(verb)
      ? `${typed}, or the comment \`/lockkeeper ${verb}${verb === 'retry' ? '' : toCommentArguments(rest)}\``
      : typed;
  });
}

/** Converts CLI arguments to comment syntax, where the pull request implies the scope and there are no flags. */
const toCommentArguments = (args: string): string =>
  args
    .replaceAll(/ --(?:env|pr|branch|plan) (?:'[^']*'|\S+)/g, '')
    .replace(' --until', ' until')
    .replace(/ --reason "([^"]*)"/, ' $1')
    .replace(' --reason', '');
