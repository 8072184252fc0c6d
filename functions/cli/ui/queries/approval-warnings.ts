/** What an approver must know besides the changes. The check and Slack show the same. */

import { say } from '../../../../shared/advice/sentences.ts';
import { bindingHolds, holdsOfRun, isShown } from '../../../../shared/approvals/gate/holds-of-run.ts';
import { holdText } from '../../../../shared/model/approval/hold.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { decisionTexts, freezeAdvice, orphanNames } from '../../../../shared/render/text/approval-text.ts';
import { leftOutText } from '../../../../shared/render/text/left-out.ts';
import { overwriteTexts } from '../../../../shared/render/text/overwrite-text.ts';
import { promotionTexts } from '../../../../shared/render/text/promotion.ts';
import { objectionTexts, reviewTexts } from '../../../../shared/render/text/review-text.ts';
import { type ReadReport } from '../../../../shared/render/text/shown-report.ts';
import { unreleasedText } from '../../../../shared/render/text/unreleased-text.ts';
import { freezeText } from '../../../../shared/store/freezes/active-freeze.ts';
import type { View } from '../../queries/view.ts';

const maxNames = 20;

const namesText = (title: string, names: readonly string[] = []): string[] => {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return names.length === 0 ? [] : [`${title}: ${names.slice(0, maxNames).join(', ')}${more}.`];
};

/** What speaks against approving an open request, as of now. The confirmation repeats it. */
export async function objectionsTo({ store }: View, run: Run, report: ReadReport): Promise<string[]> {
  const { approvalRequest: request, review, promotion: _origin, ...rest } = report;
  const newer = bindingHolds(run, await holdsOfRun(store.table, run)).filter((hold) => !isShown(run, hold));
  return [
    ...overwriteTexts(report.overwrites ?? [], maxNames),
    ...(request ? objectionTexts(request, review ? 'preview' : 'release') : []),
    ...newer.map((hold) => `${holdText(hold)} This request is older, so Lockkeeper will ask again.`),
    ...(unreleasedText(request)?.rejections ?? []),
    ...promotionTexts(rest),
  ];
}

/** The other facts of an open request. */
export const requestTexts = ({ outlook: _outlook, hotfixes = [], ...report }: ReadReport): string[] => [
  ...reviewTexts(report).slice(0, 1),
  ...(report.frozen ? [say(report.reader, freezeText(report.frozen), ...freezeAdvice(report))] : []),
  ...promotionTexts(report),
  ...decisionTexts({ hotfixes }),
];

/** What the plan leaves as it is. */
export const remainderTexts = (report: ReadReport): string[] => [
  ...[leftOutText(report) ?? []].flat(),
  ...namesText('Already applied under an earlier approval', report.done),
  ...namesText('No longer in the plan, kept until pruned', orphanNames(report)),
];
