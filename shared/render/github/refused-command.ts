import { readerAt, type Topic } from '../../advice/reader.ts';
import type { Problem } from '../../errors/error.ts';
import { code, prose } from '../text/escape.ts';
import { problemText } from './markdown-view.ts';

/** A comment command or button click that Lockkeeper refused. */
export interface RefusedCommand {
  /** GitHub login. */
  readonly author: string;
  /** The command, such as `approve 3f2a9c81e4d0`. */
  readonly asked: string;
  readonly problem: Problem;
  /** The installation name for suggested commands. */
  readonly installation?: string | undefined;
  /** The scope, run or line that the command was about, if known. */
  readonly about?: Topic;
  /** Set if the refusal applies to only one plan and environment. */
  readonly place?: { readonly plan: { readonly path: string }; readonly environment: string } | undefined;
}

/** Explains the refusal, for display in a check or comment. */
export function refusedCommandText(
  { author, asked, problem, installation, about, place }: RefusedCommand,
  onPullRequest: boolean,
): string {
  const reader = readerAt({ mode: 'installation', installation }, onPullRequest ? 'comment' : 'check', about);
  const where = place ? ` for the plan ${code(place.plan.path)} in ${code(place.environment)}` : '';
  return `⛔ ${prose(author)}’s ${code(asked)} was not accepted${where}.\n\n- ${problemText(problem, reader)}\n`;
}
