import { type Offer, offersFor } from '../../advice/offers.ts';
import type { Reader } from '../../advice/reader.ts';
import { phraseOf } from '../../advice/sentences.ts';
import type { Step } from '../../errors/advice.ts';
import { modeOf } from '../../model/run/mode.ts';

/** How the reader approves or rejects, as one sentence with code in backticks. Empty without decisions. */
export function howToDecide(decisions: readonly Step[], reader: Reader): string {
  const [approvals = [], rejections = []] = decisions.map((step) => offersFor(step, reader));
  const [approve, reject] = [approvals[0], rejections[0]];
  if (!approve || !reject) return '';
  if (approve.as === 'unavailable')
    return `Nobody can approve this plan, because ${approve.why}. Change that list in lockkeeper.yaml.`;
  if (approve.as === 'button' && reject.as === 'button')
    return `To decide, ${phraseOf({ ...approve, label: `${approve.label} or ${reject.label}` }, reader)}.`;
  const ways = (offers: readonly Offer[]): string => offers.map((offer) => phraseOf(offer, reader)).join(', or ');
  const job = modeOf(reader).runsInJobs ? 'start the pipeline’s approval job if it has one, or ' : '';
  const rejecting = reject.as === 'unavailable' ? '' : ` To reject, ${ways(rejections)}.`;
  return `To approve, ${job}${ways(approvals)}.${rejecting}`;
}
