/** What a drift notice tells its reader to do. Plain text with code in backticks. */

import type { Reader } from '../advice/reader.ts';
import { type Advice, adviceFrom } from '../errors/advice.ts';
import type { RowCheckboxKind } from '../model/dashboard/requested-changes.ts';
import { partsAdvice, staysAdvice } from './dashboard/row-text.ts';

/** What reverts a resource's drift: a checkbox, or `drift reconcile`. */
export type Remedy = RowCheckboxKind | 'reconcile';

/** Where a notice's reader can act. */
export interface NoticeTarget {
  /** Each format sets the channel. */
  readonly reader: Reader;
  readonly dashboardUrl?: string | undefined;
}

export interface AdvisedDrift {
  readonly line: string;
  readonly isStack: boolean;
  /** A stack whose drift can be accepted. */
  readonly inCluster: boolean;
  readonly isMissing: boolean;
  readonly hasParts: boolean;
  /** One of its live values may be shown, and so written to the plan file. */
  readonly absorbs: boolean;
  /** An apply would leave some or all of the edit. */
  readonly stays: boolean;
  /** Undefined if no apply reverts any of it. */
  readonly remedy: Remedy | undefined;
}

const checkboxes: Readonly<Record<RowCheckboxKind, string>> = {
  repair: 'select Repair on the dashboard.',
  apply: 'select Apply on the dashboard, which also releases the row’s pending changes.',
};

const maxNamed = 3;

/** One step for each remedy. If it does not cover all of the drift, it names its lines. */
export function stepsToRevert(news: readonly AdvisedDrift[]): Advice[] {
  const remedies = [...new Set(news.flatMap(({ remedy }) => remedy ?? []))];
  const steps = remedies.map((remedy): Advice => {
    const lines = [...new Set(news.filter((one) => one.remedy === remedy).map(({ line }) => line))];
    const named = lines.slice(0, maxNamed).map((line) => `\`${line}\``);
    const where = news.some(({ line }) => !lines.includes(line))
      ? ` in ${named.join(', ')}${lines.length > maxNamed ? ' and others' : ''}`
      : '';
    if (remedy !== 'reconcile') return [`To revert the drift${where}, ${checkboxes[remedy]}`];
    const note = `That also releases any pending changes.${lines.length > 1 ? ` ${likewise}` : ''}`;
    return [{ verb: 'reconcile', line: lines[0], to: `revert the drift${where}`, note }];
  });
  return [
    ...steps,
    ...(news.some(({ hasParts }) => hasParts) ? [[partsAdvice]] : []),
    ...(news.some(({ stays, hasParts }) => stays && !hasParts) ? [[staysAdvice]] : []),
  ];
}

const likewise = 'Do the same for the other lines.';

/** Suggests absorb or accept, which both refuse a missing resource outside a cluster. A stack's drift has to be absorbed in its own source files. */
export function stepsToKeep(news: readonly AdvisedDrift[]): Advice {
  const reverted = news.filter(({ remedy }) => remedy !== undefined);
  if (reverted.length === 0) return [];
  if (reverted.every(({ isStack }) => isStack)) {
    const line = reverted.find(({ inCluster }) => inCluster)?.line;
    return adviceFrom(
      'To keep it, update the stack’s source files.',
      line !== undefined && { verb: 'accept', line, to: 'allow it temporarily' },
    );
  }
  const lines = [...new Set(reverted.filter((one) => !one.isStack && !one.isMissing).map(({ line }) => line))];
  if (lines.length === 0) return ['If a missing resource is no longer needed, remove it from the plan file.'];
  return adviceFrom(
    reverted.some(({ line, absorbs }) => line === lines[0] && absorbs)
      ? { verb: 'absorb', line: lines[0], to: 'copy it into the plan file' }
      : 'To keep it, edit the line to match.',
    { verb: 'accept', line: lines[0], to: 'allow it temporarily' },
    lines.length > 1 && likewise,
  );
}
