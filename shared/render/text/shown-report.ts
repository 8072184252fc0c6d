import { type Channel, type Reader, readerAt, topicOfReport } from '../../advice/reader.ts';
import { withStoredAdvice } from '../../advice/report.ts';
import { type Mode, modeTraits } from '../../model/run/mode.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { PromotionStatus } from '../../model/run/status/promotion-status.ts';
import { stacksOf } from './values-hint.ts';

/** A report for display. */
export interface ShownReport extends RunReport {
  /** Defaults to an installation. */
  readonly mode?: Mode;
  /** The installation name for advised commands. A local run has none. */
  readonly installation?: string;
  /** The address of the installation's console, if it has one now. Never stored. */
  readonly consoleUrl?: string | undefined;
  /** The repository has other plans, on which a comment without `--plan` would act too. */
  readonly amongPlans?: true;
  /** Where the commit is in its chain now. JSON output has it under this name. */
  readonly outlook?: PromotionStatus;
  /** The report of an approval request whose plan is now being applied. */
  readonly started?: true;
  /** Lists every change and finding of a wide stack, instead of a summary. */
  readonly listsAll?: boolean | undefined;
  /** Words an open request for a comment or a card, where its changes stand beside it. */
  readonly isBrief?: true;
  /** The address of its check run, to which an open request links if there is no console. */
  readonly checkUrl?: string | undefined;
  /** The address of the commit's files at the code host. Never stored. */
  readonly filesUrl?: string | undefined;
  /** Epoch ms. Set for a reader who sees the report as it is rendered. */
  readonly now?: number | undefined;
  /** The dashboard has a checkbox that approves its request. */
  readonly isOnDashboard?: true;
  /** Set by a command, which knows its user's flags. */
  readonly reader?: Reader;
}

/** A report in a channel. */
export type ReadReport = ShownReport & { readonly reader: Reader };

export function readIn(channel: Channel, report: ShownReport): ReadReport {
  const { mode = 'installation', installation, consoleUrl, amongPlans, isOnDashboard } = report;
  const topic = topicOfReport(report, { amongPlans, isLocal: modeTraits[mode].readsCheckout });
  const reader =
    report.reader ??
    readerAt({ mode, installation, consoleUrl }, channel, { ...topic, isOnDashboard, stacks: stacksOf(report) });
  return { ...withStoredAdvice(report, reader), reader };
}
