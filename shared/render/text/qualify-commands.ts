/** Adapts suggested commands to GitHub and Slack, whose readers are on some other branch. */
import {
  byName,
  type CommandContext,
  commandSpan,
  completeCommand,
  completeCommands,
  nameInCommands,
} from '../../model/run/complete-commands.ts';
import { commentFlags } from './comment-flags.ts';
import { completeReport, contextOfReport } from './complete-report.ts';
import type { ShownReport } from './shown-report.ts';

/** Where a message is shown. */
export interface Place extends CommandContext {
  /** The comment commands that work there: those that name a run or a digest, which any pull request accepts, or also those that name a line. */
  readonly comments?: ShownReport['comments'];
  readonly amongPlans?: ShownReport['amongPlans'];
}

/** These name a run or a digest. */
const runComments: ReadonlySet<string> = new Set('approve cancel reject retry undo withdraw'.split(' '));
/** Comment commands that name a plan line. They act on the open pull request that they are posted on, or on the default branch once it is merged. */
const lineComments: ReadonlySet<string> = new Set('accept adopt confirm prune reconcile recreate'.split(' '));

export const placeOf = (report: ShownReport): Place => ({
  ...contextOfReport(report),
  ...report.state,
  installation: report.installation,
  comments: report.comments,
  amongPlans: report.amongPlans,
  planName: nameInCommands(report, { amongPlans: report.amongPlans, isLocal: report.state !== undefined }),
});

/** Completes every command in a report. Only an apply shows that its pull request is open, or merged if it has none. @param onPullRequest whether the reader can comment there. */
export function qualifyReport(report: ShownReport, onPullRequest: boolean): ShownReport {
  const comments = report.kind === 'apply' ? (report.pullRequest === undefined ? 'merged' : 'all') : 'run';
  return { ...completeReport(report, placeOf(report)), ...(onPullRequest && { comments }) };
}

/** Completes the commands in a hint, and adds the equivalent comment where there is one. */
export const qualifyCommands = (hint: string, place: Place): string =>
  completeCommands(hint, place).replaceAll(commandSpan, (whole, command: string) => {
    const comment = commentFor(command, place);
    return comment === undefined ? whole : `${whole}, or the comment \`${comment}\``;
  });

/** Any pull request accepts these, with the environment as a flag. */
function holdComment(command: string): string | undefined {
  const comment = command
    .replace(/ --installation \S+/, '')
    .replace(/^lockkeeper (\w+) (?=\w)/, '/lockkeeper $1 --env ');
  return /^\/[^'<]+$/.test(comment) ? comment.replace(/ --reason "([^"]*)"/, ' $1') : undefined;
}

/** A command about another scope or plan has no equivalent. */
function commentFor(suggested: string, place: Place): string | undefined {
  const command = byName(suggested);
  const [, verb = ''] = command.split(' ');
  if (verb === 'hold' || verb === 'unhold') return place.comments && holdComment(command);
  // With a target, any pull request accepts it.
  if (verb === 'rollback' && / --to [^'<]+$/.test(command))
    return place.comments && `/${command.replace(/ --installation \S+/, '')}`;
  const bare = command.replaceAll(/ --(?:env|pr|branch|plan|installation) (?:'[^']*'|\S+)/g, '');
  const namesLines = lineComments.has(verb) || /^lockkeeper apply(?: --recreate \S+)+$/.test(bare);
  const isAccepted = runComments.has(verb)
    ? place.comments !== undefined
    : namesLines && (place.comments === 'all' || place.comments === 'merged');
  if (!isAccepted || completeCommand(bare, place) !== suggested || /['<]/.test(bare)) return undefined;
  const flags = namesLines ? flagsOfLineComment(place) : '';
  return `/${bare.replace(' --until', ' until').replace(/ --reason "([^"]*)"/, ' $1')}${flags}`;
}

/** For a comment that names a line. An open pull request's `preview` goes without saying. */
export const flagsOfLineComment = ({ environment, plan, amongPlans, comments }: Place): string =>
  commentFlags({
    environment: comments === 'all' && environment === 'preview' ? undefined : environment,
    plan,
    // A removal does not know whether there are other plans.
    amongPlans: amongPlans === true || comments === 'run',
  });

/**
 * The next step after an approval request expired, unless the run's problem gives one, or after a rejection that every later commit would
 * inherit. The dashboard gives it for its own requests.
 */
export function expiryHints(report: ShownReport): string[] {
  const isInherited = report.decisions?.some(({ verdict, from }) => verdict === 'reject' && from !== undefined);
  return (report.status === 'expired' || isInherited) && !report.problem && !report.dashboardRequest
    ? [qualifyCommands('To request approval again, run `lockkeeper run retry <run>`.', placeOf(report))]
    : [];
}
