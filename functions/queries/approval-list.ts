import { commandOf } from '../../shared/advice/command.ts';
import type { Step } from '../../shared/errors/advice.ts';
import type { Approvals } from '../../shared/model/approval/approvals.ts';
import type { Freeze } from '../../shared/model/approval/freeze.ts';
import { defaultPlanName } from '../../shared/model/config/plan.ts';
import { traitsOf } from '../../shared/model/run/purpose/purpose-traits.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { plain } from '../../shared/render/text/escape.ts';
import { formatUtc } from '../../shared/render/text/labels.ts';
import type { PendingApproval } from '../../shared/store/approvals/find-request.ts';
import { freezeText } from '../../shared/store/freezes/active-freeze.ts';
import { isoTime } from '../../shared/time/timestamps.ts';
import { type HintFlags, readerOf } from './reader.ts';
import type { Screen } from './result.ts';

/** A pending approval, as `runs` and `show` list it. */
export interface ListedApproval {
  readonly digest: string;
  readonly expiresAt: string;
  readonly run: string;
  /** `apply`, `destroy`, `prune` or `undo`. */
  readonly kind: string;
  /** The plan's name. */
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  /** Set if more than one approval is required. */
  readonly approvals?: Approvals;
  /** The approvers, once there are enough. The run is then blocked by a freeze or about to resume. */
  readonly approved?: readonly string[];
  readonly frozen?: Freeze;
}

export const toListedApproval = ({ digest, expiresAt, run }: PendingApproval, frozen?: Freeze): ListedApproval => ({
  digest,
  expiresAt: isoTime(expiresAt),
  run: run.id,
  kind: runKindOf(run),
  plan: run.plan.name,
  environment: run.environment,
  scope: run.scope,
  ...approvalsOf(run),
  ...(frozen ? { frozen } : {}),
});

/** An undo, forget or move is stored as a prune, but is shown to users under its own name. */
export const runKindOf = ({ kind, request }: Pick<Run, 'kind' | 'request'>): string =>
  request.intent === 'prune' || traitsOf({ request }).appliesReleased
    ? traitsOf({ request }).word
    : (kind ?? request.intent);

export function approvalsOf({ approval, settings }: Run): Pick<ListedApproval, 'approvals' | 'approved'> {
  const { partial, request } = approval;
  const given =
    partial && partial.q === request?.q
      ? { by: partial.by, required: partial.required }
      : { by: [], required: settings.required ?? 1 };
  return {
    ...(given.required > 1 && { approvals: given }),
    ...(given.by.length >= given.required && { approved: given.by }),
  };
}

type ListedScope = Pick<ListedApproval, 'plan' | 'environment' | 'scope'>;

/** For example `production/main`, or `production/main (billing)` if the list has a plan with its own name. */
export function placeText({ plan, environment, scope }: ListedScope, listed: readonly ListedScope[]): string {
  const namesPlan = listed.some((entry) => entry.plan !== defaultPlanName);
  return `${plain(environment)}/${plain(scope)}${namesPlan ? ` (${plain(plan)})` : ''}`;
}

/** Formats `? 3f2a9c81e4d0  apply    production/main  until 2026-01-06 09:00 UTC  run 5d41402abc4b`, followed by the next commands. */
function approvalRows(
  request: ListedApproval,
  place: string,
  { paint }: Pick<Screen, 'paint'>,
  flags: HintFlags,
): string[] {
  const { digest, expiresAt, run, kind, approvals, approved, frozen } = request;
  const row = `  ${paint('open', '?')} ${digest.slice(0, 12)}  ${kind.padEnd(7)}  ${place}  until ${formatUtc(expiresAt)}  run ${run.slice(0, 12)}`;
  const command = (step: Step): string => `      ${commandOf({ ...step, run, digest }, readerOf(flags))}`;
  if (!approved) {
    const some = approvals ? [`      approved by ${approvals.by.length} of ${approvals.required}`] : [];
    return [row, ...some, command({ verb: 'approve' }), command({ verb: 'reject' })];
  }
  const by = approved.length > 0 ? `Approved by ${approved.map((name) => plain(name)).join(', ')}` : 'Approved';
  if (!frozen && flags.installation === undefined)
    return [row, `      ${by}; to resume it:`, command({ verb: 'retry' })];
  if (!frozen) return [row, `      ${by}; about to resume`];
  if (frozen.window)
    return [
      row,
      `      ${approved.length > 0 ? `${by}; ` : ''}${plain(freezeText(frozen))}`,
      command({ verb: 'hotfix' }),
    ];
  const expiry = Date.parse(frozen.until) > Date.parse(expiresAt) ? ', but the plan expires first' : '';
  return [
    row,
    `      ${by}; waiting for the freeze to end${expiry}`,
    command({ verb: 'unfreeze', scope: { environment: frozen.environment } }),
    command({ verb: 'withdraw' }),
  ];
}

export function approvalSections(
  requests: readonly ListedApproval[],
  screen: Pick<Screen, 'paint'>,
  flags: HintFlags,
): string[] {
  const rows = (title: string, listed: readonly ListedApproval[]) =>
    listed.length === 0
      ? []
      : [title, ...listed.flatMap((request) => approvalRows(request, placeText(request, requests), screen, flags)), ''];
  const { waiting = [], approved = [] } = Object.groupBy(requests, (request) =>
    request.approved ? 'approved' : 'waiting',
  );
  return [...rows('Waiting for approval:', waiting), ...rows('Approved:', approved)];
}
