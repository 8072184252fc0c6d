import { commandOf } from '../../advice/command.ts';
import { type Step } from '../../errors/advice.ts';
import type { RunReport } from '../../model/run/report.ts';
import { freezeText } from '../../store/freezes/active-freeze.ts';
import {
  approvalsText,
  blockingFreeze,
  changedValueTexts,
  expiresDuringFreeze,
  needsNobody,
  shortDigest,
  windowConsequenceText,
  windowTitle,
} from '../text/approval-text.ts';
import { plain } from '../text/escape.ts';
import { formatUtc } from '../text/labels.ts';
import { leftOutText } from '../text/left-out.ts';
import { type ReadReport } from '../text/shown-report.ts';
import { unreleasedText } from '../text/unreleased-text.ts';
import { wrap } from '../text/wrap.ts';

export interface ApprovalDisplayOptions {
  readonly commands?: { readonly approve: string; readonly reject: string };
  /** Explains how the approved run resumes after a freeze. */
  readonly goesOn?: string;
  /** Describes who can approve. */
  readonly decides?: string;
}

/** A labeled row. Commands are never wrapped. */
type Row = readonly [name: string, text: string, command?: 'command'];

/** Renders an open approval request and the commands to approve or reject it. */
export function approvalRequestRows(report: ReadReport, options: ApprovalDisplayOptions, width: number): string[] {
  const { approvalRequest } = report;
  if (report.status !== 'awaiting' || !approvalRequest) return [];
  const earlier =
    approvalRequest.earlier === undefined
      ? []
      : ['', `Changed since the previous plan, ${shortDigest(approvalRequest.earlier.digest)}:`];
  return [
    ...earlier,
    ...changedValueTexts(approvalRequest).map((text) => `  ${plain(text)}`),
    '',
    `${windowTitle(report) ?? (blockingFreeze(report) ? 'Approved, but blocked by a freeze' : 'This plan requires approval')}:`,
    ...rowsOf(report, approvalRequest, options).flatMap(([name, text, kind]) => {
      const start = `  ${name.padEnd(8)} `;
      return kind === 'command' ? [start + plain(text)] : wrap(plain(text), ' '.repeat(start.length), width, start);
    }),
  ];
}

function rowsOf(
  report: ReadReport,
  request: NonNullable<RunReport['approvalRequest']>,
  { commands, goesOn, decides }: ApprovalDisplayOptions,
): Row[] {
  const { frozen, done = [] } = report;
  const kept = blockingFreeze(report);
  const approved = approvalsText(request) ?? (kept && `by ${(request.approvedBy ?? []).join(', ')}`);
  const unreleased = unreleasedText(request);
  const leftOut = leftOutText(report);
  const rows: (Row | undefined)[] = [
    leftOut !== undefined ? ['Left out', leftOut] : undefined,
    ['Plan', shortDigest(request.digest)],
    ['Digest', request.digest],
    kept?.window?.opens ? undefined : ['Expires', formatUtc(request.expiresAt)],
    done.length > 0 ? ['Applied', done.join(', ')] : undefined,
    ...(unreleased ? [unreleased.summary, ...unreleased.commits] : []).map(
      (text, at): Row => [at === 0 ? 'Commits' : '', text],
    ),
    ...(unreleased?.rejections ?? []).map((text): Row => ['Rejected', text]),
    decides !== undefined && !kept ? ['Approver', decides] : undefined,
    approved !== undefined && !needsNobody(report) ? ['Approved', approved] : undefined,
    ...(frozen ? frozenRows(report, frozen, kept ? goesOn : undefined) : []),
    commands && !kept ? ['Approve', commands.approve, 'command'] : undefined,
    commands && !kept ? ['Reject', commands.reject, 'command'] : undefined,
  ];
  return rows.filter((row) => row !== undefined);
}

/** Describes the freeze and, for an approved plan, the commands that end the wait. */
function frozenRows(report: ReadReport, frozen: NonNullable<RunReport['frozen']>, goesOn: string | undefined): Row[] {
  const { approvalRequest, reader } = report;
  const typed = (step: Step): string => commandOf(step, reader);
  if (frozen.window)
    return [
      ['Window', freezeText(frozen)],
      ['Next', (frozen.window.opens && goesOn) ?? windowConsequenceText(frozen)],
      ['Hotfix', typed({ verb: 'hotfix' }), 'command'],
    ];
  const then: Row[] = expiresDuringFreeze(report)
    ? [
        [
          'Next',
          `The approval request expires first, at ${formatUtc(approvalRequest?.expiresAt ?? '')}, so the plan will not be applied. After the freeze, run:`,
        ],
        ['', typed({ verb: 'retry' }), 'command'],
      ]
    : [['Next', goesOn ?? 'Approved changes wait until the freeze ends.']];
  const ways: Row[] = blockingFreeze(report)
    ? [
        ['Unfreeze', typed({ verb: 'unfreeze', scope: { environment: frozen.environment } }), 'command'],
        approvalRequest?.required === 0
          ? ['Cancel', typed({ verb: 'cancel' }), 'command']
          : ['Withdraw', typed({ verb: 'withdraw' }), 'command'],
      ]
    : [];
  return [['Frozen', freezeText(frozen)], ...then, ...ways];
}
