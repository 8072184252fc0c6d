import { dashboardMessage } from '../../../events/control/control-codec.ts';
import { type CheckboxMarker, checkboxKey, rescanDigest, rescanRun } from '../../model/dashboard/checkbox.ts';
import { formatCheckboxMarker, parseCheckboxes } from '../../model/dashboard/marker.ts';
import type { HostIssues, Issue, IssueEdit, Repository } from '../../ports/code-host.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { currentCheckboxNumbers, type DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import type { IssueItem } from '../../store/dashboard/issue-item.ts';
import {
  readDashboardRequests,
  recordDashboardRequest,
  updateDashboardRequest,
  withdrawDashboardRequest,
} from '../../store/dashboard/request-store.ts';
import { readRows } from '../../store/dashboard/row-store.ts';
import { dashboardRequestPrefix } from '../../table/keys.ts';
import { isoTime } from '../../time/timestamps.ts';

/** Enough for any user within one update interval, while limiting scripted edits. */
const maxRequestsPerUpdate = 50;

interface IssueContext {
  readonly issues: HostIssues;
  readonly repository: Repository;
  readonly issue: Issue;
  readonly item: IssueItem;
}

/**
 * Records and queues the checkboxes checked since the last update, ignoring forged markers.
 * @returns all of the repository's requests and the time of the newest processed edit.
 */
export async function collectDashboardRequests(
  ports: BasePorts,
  { issues, repository, issue, item }: IssueContext,
): Promise<{ readonly requests: readonly DashboardRequest[]; readonly looked?: string }> {
  const edits = await issues.edits(
    repository,
    issue.number,
    item.looked === undefined ? undefined : withOverlap(item.looked),
  );
  const isOurs = await loadMarkerValidator(ports, repository, edits);
  const news = findCheckboxEdits(edits)
    .filter(({ marker }) => isOurs(marker))
    .slice(0, maxRequestsPerUpdate);
  for (const { marker, checked, by, at } of news) {
    if (!checked) await withdrawDashboardRequest(ports, repository.id, marker, at);
    else {
      const id = await recordDashboardRequest(ports, repository.id, marker, { by, at });
      if (id !== undefined) await wake(ports, repository, id);
    }
  }
  await recordUnattributed(ports, { issues, repository, issue, item }, isOurs);
  const [newest] = edits;
  return {
    requests: await readDashboardRequests(ports.table, repository.id),
    ...(newest ? { looked: newest.at } : {}),
  };
}

/**
 * Accepts markers with a known row and a current or past sequence number. A forged high number would make later checkboxes unusable. A number
 * that the App wrote itself is valid even if its earlier requests have expired.
 */
async function loadMarkerValidator(
  { table }: Pick<Ports, 'table'>,
  { id }: Repository,
  edits: readonly IssueEdit[],
): Promise<(marker: CheckboxMarker) => boolean> {
  const stored = await readRows(table, id);
  const rows = new Set(stored.map(({ plan, environment, line }) => JSON.stringify([plan, environment, line])));
  const checkboxNumbers = currentCheckboxNumbers(await readDashboardRequests(table, id));
  const wrote = new Set(
    edits
      .flatMap(({ by, body }) => (by?.ours ? parseCheckboxes(body ?? '') : []))
      .map(({ marker }) => formatCheckboxMarker(marker)),
  );
  return (marker) => {
    const { box, plan, environment, line, run, digest, no } = marker;
    const isKnown =
      box === 'rescan'
        ? plan === '' && environment === '' && run === rescanRun && digest === rescanDigest(id)
        : box === 'repair-all'
          ? line === undefined && stored.some((row) => row.plan === plan && row.environment === environment)
          : rows.has(JSON.stringify([plan, environment, line]));
    return (
      isKnown && (no <= (checkboxNumbers.get(checkboxKey(marker)) ?? 0) || wrote.has(formatCheckboxMarker(marker)))
    );
  };
}

/** GitHub can list edits out of order, so each read overlaps the last by two minutes. */
const withOverlap = (at: string): string => `${isoTime(Date.parse(at) - 120_000).slice(0, 19)}Z`;

const wake = ({ queues }: Pick<Ports, 'queues'>, repository: Repository, id: string): Promise<void> =>
  queues.control(dashboardMessage(repository.id, `${dashboardRequestPrefix}${id}`));

/** Records checked checkboxes whose author is not in the edit history. They start nothing until the author is known. */
async function recordUnattributed(
  ports: BasePorts,
  { repository, issue }: IssueContext,
  isOurs: (marker: CheckboxMarker) => boolean,
): Promise<void> {
  const known = new Set((await readDashboardRequests(ports.table, repository.id)).map(formatCheckboxMarker));
  const unknown = parseCheckboxes(issue.body).filter(
    ({ marker, checked }) => checked && isOurs(marker) && !known.has(formatCheckboxMarker(marker)),
  );
  for (const { marker } of unknown.slice(0, maxRequestsPerUpdate))
    await recordDashboardRequest(ports, repository.id, marker, { at: issue.updatedAt });
}

/** How long to wait for the edit history to show who checked a checkbox. */
const attributionTimeoutMs = 15 * 60_000;

/** Expires requests whose author is still unknown after the timeout, which clears their checkboxes. `waits` is true if any unattributed request remains. */
export async function expireUnattributed(
  ports: BasePorts,
  requests: readonly DashboardRequest[],
): Promise<{ readonly requests: readonly DashboardRequest[]; readonly waits: boolean }> {
  const now = ports.clock.now();
  const after: DashboardRequest[] = [];
  for (const request of requests) {
    const late = request.state === 'nameless' && now - Date.parse(request.at) > attributionTimeoutMs;
    after.push((late && (await updateDashboardRequest(ports, request, { state: 'expired' }))) || request);
  }
  return { requests: after, waits: after.some(({ state }) => state === 'nameless') };
}

interface CheckboxEdit {
  readonly marker: CheckboxMarker;
  /** False if the user unchecked the checkbox. */
  readonly checked: boolean;
  readonly by: { readonly login: string; readonly type: string };
  readonly at: string;
}

/**
 * Derives who checked or unchecked each checkbox from the issue's edit history. A webhook payload can mix several users' edits; the history
 * attributes each one, even if Lockkeeper overwrote it. Unchecking cancels the earlier checks.
 * @param edits newest first; the oldest is only the baseline. An edit that follows a missing revision cannot be attributed.
 */
export function findCheckboxEdits(edits: readonly IssueEdit[]): CheckboxEdit[] {
  // mutation-point: dashboard.edit-history
  const done = new Map<string, CheckboxEdit[]>();
  const states = edits.toReversed();
  states.forEach(({ body, by, at }, index) => {
    const before = states[index - 1]?.body;
    // mutation-point: dashboard.ignore-own-edits
    if (body === null || by === null || by.ours || before === null || before === undefined) return;
    const was = new Map(parseCheckboxes(before).map(({ marker, checked }) => [formatCheckboxMarker(marker), checked]));
    for (const { marker, checked } of parseCheckboxes(body)) {
      const text = formatCheckboxMarker(marker);
      // A newly inserted checkbox is attributed to the editor. The caller validates its marker.
      if (checked === (was.get(text) ?? false)) continue;
      const one = { marker, checked, by: { login: by.login, type: by.type }, at };
      // mutation-point: dashboard.all-requesters
      done.set(text, checked ? [...(done.get(text) ?? []), one] : [one]);
    }
  });
  return [...done.values()].flat();
}
