import { asciiJson, code, jsonBlock, prose } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { listBlock, shorten } from '../text/shorten.ts';
import type { ShownReport } from '../text/shown-report.ts';
import { type Check, checkActions, checkName, MAX_CHECK_TEXT_BYTES, renderCheck } from './check.ts';

const intro = [
  'This is a preview of the changes after the merge. It was planned with read-only credentials and the default branch’s policy.',
  'Nothing was changed, and no secrets were read beyond those that the policy gives to previews.',
  'Lines that can only be planned after the merge are listed with the reason.',
].join(' ');

/** Renders the after-merge preview. It has buttons only if it can be approved. @param note Markdown placed first. */
export function renderAfterMerge(report: ShownReport, note = ''): Check {
  const check = renderCheck(report, `${note}${note === '' ? '' : '\n'}${intro}\n`);
  const { review, approvalRequest } = report;
  const isRejected = review !== undefined && 'rejectedBy' in review;
  return {
    ...check,
    name: afterMergeName(report.plan.name, report.environment),
    ...(isRejected && { conclusion: 'failure' }),
    actions: review && approvalRequest ? checkActions(report) : [],
  };
}

export const afterMergeName = (plan: string, environment: string): string =>
  `${checkName(plan, environment)} after merge`;

/** A line that cannot be planned before the merge. `refused`: policy would reject it. */
export interface DeferredLine {
  readonly id: string;
  readonly why: string;
  readonly refused: boolean;
  /** A rule denies it. */
  readonly isDenied?: true;
}

/** Renders the after-merge check when no line can be planned in advance. */
export function renderPlannedLater(
  plan: string,
  environment: string,
  commit: string,
  lines: readonly DeferredLine[],
  reviewsOnce = false,
): Check {
  const refused = lines.filter((line) => line.refused).length;
  const rows = lines.map(
    (line) => `- ${code(line.id)}: ${line.refused ? 'refused by policy' : 'planned after merge'} (${prose(line.why)})`,
  );
  const rest = shorten([listBlock(rows, 'line')], MAX_CHECK_TEXT_BYTES);
  const left = rest.left.length === 0 ? '' : `\nOmitted for length: ${rest.left.join(', ')}.\n`;
  const status = {
    format: 1,
    status: 'planned-after-merge',
    plan: plan.slice(0, 200),
    environment: environment.slice(0, 200),
    commit,
    lines: lines.length,
    refused,
  };
  const planned = refused === lines.length ? '' : `${count(lines.length - refused, 'line')} planned after merge`;
  const title = [planned, refused === 0 ? '' : `${refused} refused by policy`].filter((part) => part !== '').join(', ');
  return {
    name: afterMergeName(plan, environment),
    title,
    summary: `This commit’s plan file has ${count(lines.length, 'line')} for ${code(environment, 100)}. Policy allows no planning before the merge, so no secrets were read and no provider was contacted.${reviewsOnce ? ' Without a plan, nothing can be approved here, and the release asks after the merge.' : ''} To see a plan here, add read-only credentials under ${code('read_credentials')} in lockkeeper.yaml on the default branch.`,
    text: `${rest.text}${left}\n${jsonBlock(asciiJson(status))}\n`,
    conclusion: lines.some(({ isDenied }) => isDenied) ? 'failure' : 'neutral',
    actions: [],
  };
}
