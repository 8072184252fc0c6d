import type { Problem } from '../../errors/error.ts';
import { code, prose } from '../text/escape.ts';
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
}

/** Explains the refusal, for display in a check or comment. */
export function refusedCommandText({ author, asked, problem, stack }: RefusedCommand, onPullRequest: boolean): string {
  return `⛔ ${prose(author)}’s ${code(asked)} was not accepted.\n\n- ${problemText(problem, onPullRequest, stack)}\n`;
}

/** Renders the reply comment. The marker allows one reply per inbound event. */
export function renderRefusedCommand(eventId: string, refused: RefusedCommand): { readonly marker: string; readonly body: string } {
  const marker = `<!-- lockkeeper: answer to ${eventId} -->`;
  return { marker, body: `${marker}\n${refusedCommandText(refused, true)}` };
}
