import type { Said } from '../../../events/line-command.ts';
import type { Problem } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import { code, prose } from '../text/escape.ts';
import type { Comment } from './comment.ts';
import { problemText } from './sections.ts';

type Place = Pick<RunReport, 'environment'> & { readonly plan: { readonly path: string } };

/** Renders the reply to a refused line command. @param place set if the refusal applies to only one plan and environment. */
export function renderRefusedComment(eventId: string, { verb, line }: Said, author: string, problem: Problem, place?: Place): Comment {
  const marker = `<!-- lockkeeper: answer to ${eventId} -->`;
  const where = place ? ` for the plan ${code(place.plan.path)} in ${code(place.environment)}` : '';
  return {
    marker,
    body: `${marker}\n${prose(author)}’s ${code(`${verb} ${line}`)} was not accepted${where}.\n\n- ${problemText(problem, true)}\n`,
  };
}
