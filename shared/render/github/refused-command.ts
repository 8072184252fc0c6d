import type { LineCommandRequest } from '../../../events/line-command.ts';
import type { Problem } from '../../errors/error.ts';
import type { CommandContext } from '../../model/run/complete-commands.ts';
import type { RunReport } from '../../model/run/report.ts';
import { code, prose } from '../text/escape.ts';
import type { Comment } from './comment.ts';
import { problemText } from './sections.ts';

/** A comment command or button click that Lockkeeper refused. */
export interface RefusedCommand {
  /** GitHub login. */
  readonly author: string;
  /** The command, such as `approve 3f2a9c81e4d0`. */
  readonly asked: string;
  readonly problem: Problem;
  /** The installation name for suggested commands. */
  readonly stack?: string | undefined;
  /** The scope, run or line that the command was about, if known. */
  readonly about?: CommandContext;
}

/** Explains the refusal, for display in a check or comment. */
export function refusedCommandText({ author, asked, problem, stack, about }: RefusedCommand, onPullRequest: boolean): string {
  return `⛔ ${prose(author)}’s ${code(asked)} was not accepted.\n\n- ${problemText(problem, { ...about, stack, comments: onPullRequest ? 'run' : undefined })}\n`;
}

/** Renders the reply comment. The marker allows one reply per inbound event. */
export function renderRefusedCommand(eventId: string, refused: RefusedCommand): { readonly marker: string; readonly body: string } {
  const marker = `<!-- lockkeeper: answer to ${eventId} -->`;
  return { marker, body: `${marker}\n${refusedCommandText(refused, true)}` };
}

type Place = Pick<RunReport, 'environment'> & { readonly plan: { readonly path: string } };

/**
 * Renders the reply to a refused line command.
 * @param place set if the refusal applies to only one plan and environment.
 * @param about the scope and installation, for suggested commands.
 */
export function renderRefusedComment(
  eventId: string,
  { verb, line }: LineCommandRequest,
  author: string,
  problem: Problem,
  place?: Place,
  about?: CommandContext,
): Comment {
  const marker = `<!-- lockkeeper: answer to ${eventId} -->`;
  const where = place ? ` for the plan ${code(place.plan.path)} in ${code(place.environment)}` : '';
  return {
    marker,
    body: `${marker}\n${prose(author)}’s ${code(`${verb} ${line}`)} was not accepted${where}.\n\n- ${problemText(problem, { ...about, line, comments: verb === 'confirm' ? 'run' : 'all' })}\n`,
  };
}
