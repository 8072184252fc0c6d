import { changeRows, type RowMarkup } from '../text/change-rows.ts';
import type { PlannedChange } from '../text/planned-changes.ts';
import { code, mrkdwn } from './mrkdwn.ts';

/** Literals are code and placeholders are italic, so a value cannot imitate a placeholder. */
export const slackRows: RowMarkup = {
  code,
  mark: (text) => `_${mrkdwn(text, 60)}_`,
  strong: (text) => `*${text}*`,
  indent: '\n      ',
};

export const rowsOf = (planned: readonly PlannedChange[], start?: string): string[] =>
  changeRows(planned, slackRows, start);
