import { appliesPlan, hasPurpose, type WithPurpose } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { isVerification } from '../../../model/run/purpose/selection.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { isDashboardRun, kindOf, type Run } from '../../../model/run/run.ts';
import type { CheckRun } from '../../../ports/code-host.ts';
import { afterMergeName, renderAfterMerge } from '../../../render/github/after-merge.ts';
import { checkName, renderCheck, slackFailureNote } from '../../../render/github/check.ts';
import { linkedCheck } from '../../../render/github/console-links.ts';
import { failedOutputSection } from '../../../render/github/failed-output.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import { waitsForManualStep } from '../../../render/text/run/outcome.ts';
import type { ShownReport } from '../../../render/text/shown-report.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readShownOutputs } from '../../../store/runs/lines/shown-output.ts';
import { checkOutboxKey } from '../../../table/outbox-keys.ts';
import { isOvertaken, type Origin, originOfReport } from '../outbox/origin.ts';
import type { OutboxPorts } from '../outbox/outbox.ts';
import { type CheckItem, submitCheck } from '../outbox/outbox-check.ts';
import { logRefusal, readPublishedIds, withChainState, withInstallationName } from '../outbox/published.ts';
import { readSlackFailure } from '../outbox/slack-failure.ts';

export type ShownCheck = Omit<CheckRun, 'name' | 'commit' | 'externalId'>;

/** Plans, recoveries, scans and runs of uncommitted plan files are not published to GitHub. */
export const isPublished = (ports: Pick<Ports, 'codeHost'>, run: Run): boolean =>
  ports.codeHost.channels !== undefined &&
  !['none', 'after-merge'].includes(traitsOf(run).check) &&
  run.plan.object === undefined;

/** Prunes, partial runs and dashboard requests report under another name, and leave the environment's check alone. */
export const hasOwnCheck = (run: WithPurpose): boolean =>
  !['none', 'after-merge', 'environment'].includes(traitsOf(run).check);

/** Whether the run's result goes on a check. A run with a check of its own has it only if it requires approval. */
function hasCheck(ports: Pick<Ports, 'codeHost'>, run: Run): boolean {
  if (!isPublished(ports, run)) return hasPurpose(run, 'merge-preview');
  if (isDashboardRun(run)) return run.approval.request !== undefined && run.settings.protects?.length !== 0;
  return !hasOwnCheck(run) || run.settings.gated === true || isVerification(run);
}

interface CheckOptions {
  /** Markdown placed first. */
  readonly note?: string;
  /** Leave the check alone unless this holds for the run that wrote it last, if any. */
  readonly when?: (writer: string | undefined) => boolean;
}

export async function showReportOnCheck(
  ports: OutboxPorts & Pick<Ports, 'objects'>,
  run: Run,
  report: RunReport,
  { note, when }: CheckOptions = {},
): Promise<void> {
  if (!hasCheck(ports, run)) return;
  const slack = await readSlackFailure(ports, run, report);
  const notes = [note, slack && slackFailureNote(slack)].filter((text) => text !== undefined).join('\n\n');
  // A run that lost its lease learns of it late. Its result is as old as the run.
  const origin = {
    ...originOfReport(run, report),
    ...(report.status === 'fenced-out' && { at: run.request.startedAt }),
  };
  const shown = checkOfReport(ports, run, await withChainState(ports, run, report), notes);
  const output = failedOutputSection(ports.redactor.maskJson(await readShownOutputs(ports, report)));
  await showOnCheck(ports, run, { ...shown, summary: shown.summary + output }, origin, when);
}

/** Updates the run's check, unless it already shows something later. */
export async function showOnCheck(
  ports: OutboxPorts,
  run: Run,
  shown: ShownCheck,
  origin: Origin,
  when?: CheckOptions['when'],
): Promise<void> {
  const check = { ...shown, name: checkNameOf(run), commit: run.commit, externalId: run.id };
  const refusal = await submitCheck(ports, run.repository, check, ownerOf(run), async (known) => {
    const older = known ? undefined : await checkOfOlderVersion(ports, run);
    const writer = known?.origin?.run ?? (older && (older.run ?? run.id));
    if (isOvertaken(origin, known?.origin) || when?.(writer) === false) return undefined;
    return { origin, ...(older && { hostId: older.id, unsure: true }) };
  });
  await logRefusal(ports, run, refusal);
}

/**
 * Adds a note to a check run that the run wrote before another run took its name over. Returns false if none did. GitHub counts only the newer
 * check run, so a refused write is not repeated.
 */
export async function noteOnFormerCheck(
  ports: OutboxPorts,
  run: Run,
  report: RunReport,
  note: string,
  id: number,
): Promise<boolean> {
  const item = (await ports.table.get(checkOutboxKey(run.repository.id, run.commit, checkNameOf(run), ownerOf(run)))) as
    | CheckItem
    | undefined;
  if (item?.origin === undefined || item.origin.run === run.id) return false;
  const content = checkOfReport(ports, run, report, note);
  const check = { ...content, name: checkNameOf(run), commit: run.commit, externalId: run.id };
  const page = consolePage(inConsole(ports, run.repository), run.id);
  if (id !== item.hostId && check.status === 'completed')
    await ports.codeHost.channels?.upsertCheck(run.repository, linkedCheck(check, page), id, { exact: true });
  return true;
}

export async function checkUrlOf(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<string | undefined> {
  const item = (await ports.table.get(checkOutboxKey(run.repository.id, run.commit, checkNameOf(run), ownerOf(run)))) as
    | CheckItem
    | undefined;
  const id = item ? item.hostId : (await checkOfOlderVersion(ports, run))?.id;
  return id === undefined ? undefined : ports.codeHost.channels?.checkUrl(run.repository, id);
}

/** A report for a comment. Without a console, an open request links to its check, or to the commit's checks if that is not written yet. */
export async function shownInComment(ports: OutboxPorts, run: Run, report: RunReport): Promise<ShownReport> {
  const shown = withInstallationName(ports, run, report);
  if (report.status !== 'awaiting' || ports.consoleUrl !== undefined || !hasCheck(ports, run)) return shown;
  const checks = `${ports.codeHost.channels?.repositoryUrl(run.repository)}/commit/${run.commit}/checks`;
  return { ...shown, checkUrl: (await checkUrlOf(ports, run)) ?? checks };
}

/** Older versions kept the id of a scope's latest check on the scope. */
async function checkOfOlderVersion(ports: Pick<Ports, 'table'>, run: Run) {
  const check =
    hasOwnCheck(run) || traitsOf(run).hasReadOnlyAccess ? undefined : (await readPublishedIds(ports, run)).check;
  return check?.commit === run.commit ? check : undefined;
}

/** The runs of a scope share a check run. Two pull requests with the same head do not. */
const ownerOf = (run: Run): string => (hasOwnCheck(run) ? run.id : run.scope);

function checkNameOf({ plan, environment, request }: Run): string {
  const { check } = traitsOf({ request });
  if (check === 'after-merge') return afterMergeName(plan.name, environment);
  if (check === 'prune') return checkName(plan.name, environment, check);
  return hasOwnCheck({ request })
    ? `${checkName(plan.name, environment)} · ${check}`
    : checkName(plan.name, environment);
}

/** Branch protection accepts `neutral`, so the check of an apply that waits for a provider stays in progress. */
function checkOfReport(
  ports: Pick<Ports, 'mode' | 'installation'>,
  run: Run,
  report: RunReport,
  note: string,
): ShownCheck {
  if (traitsOf(run).hasReadOnlyAccess)
    return { ...renderAfterMerge(withInstallationName(ports, run, report), note), status: 'completed' };
  const { conclusion, ...shown } = renderCheck(withInstallationName(ports, run, report), note);
  if (appliesPlan(report.kind) && report.status === 'partial' && !waitsForManualStep(report) && !hasOwnCheck(run))
    return { ...shown, status: 'in_progress' };
  // The commit can still be the pull request's head, or become it again.
  const wasToApply = appliesPlan(run.timers.leaseWait ? kindOf(run) : run.kind);
  const abandoned = report.status === 'superseded' && run.pullRequest !== undefined && wasToApply;
  return { ...shown, status: 'completed', conclusion: abandoned ? 'cancelled' : conclusion };
}
