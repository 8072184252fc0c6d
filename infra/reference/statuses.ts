/** Descriptions of statuses, drift kinds and input states for the reference pages. */

import type { DriftKind } from '../../shared/model/ledger/drift.ts';
import type { AppliedStatus, InputState, PlannedStatus, RunStatus } from '../../shared/model/run/report.ts';
import { exitCodeByStatus } from '../../shared/model/run/status/exit-code.ts';
import { driftLabels, statusStyles } from '../../shared/render/text/labels.ts';
import { code, table } from './markdown.ts';

const planned: Readonly<Record<PlannedStatus, string>> = {
  create: 'Will be created.',
  delete: 'Will be deleted.',
  update: 'Will be changed.',
  adopt: 'Exists but is unmanaged. Will be adopted and changed.',
  unchanged: 'Matches the plan.',
  pending: 'Unknown until another line (`waitingOn`) or external event (`waitingFor`) completes.',
  todo: 'An unconfirmed manual step.',
  run: 'A one-time action that is due.',
  blocked: 'Refused, with the code that an apply would give.',
  error: 'Could not be inspected.',
};

const applied: Readonly<Record<AppliedStatus, string>> = {
  applied: 'Done.',
  unchanged: 'No changes were needed.',
  waiting: 'Resumes after an external event or manual step.',
  failed: 'Failed, causing a rollback.',
  rolled_back: 'Rolled back because another line failed.',
  rollback_failed: 'Could not be rolled back. Its resources stay managed.',
  skipped: 'Not started.',
  blocked: 'Refused before writing.',
  destroyed: 'Deleted. Adopted resources are restored and `keep` values are left in place.',
  destroy_failed: 'Could not be deleted. Stays managed.',
};

const drifts: Readonly<Record<DriftKind, string>> = {
  unmanaged: 'Not in any ledger or line, and never modified. Adopt it with `lockkeeper init`.',
  changed: 'Edited or recreated (`replaced`) outside Lockkeeper. Blocks the line with `DRIFT_CHANGED`.',
  missing: 'Deleted outside Lockkeeper. The line recreates it.',
  orphan: 'Its line was removed from the plan. Stays until a prune or destroy.',
};

const inputs: Readonly<Record<InputState['state'], string>> = {
  literal: 'Written in the plan.',
  resolved: 'Provided by another line.',
  pending: 'Waiting for another line.',
  secret: 'A secret; its value is never shown.',
  kept: 'The live value is kept.',
};

const runs: Readonly<Record<RunStatus, string>> = {
  complete: 'Everything is done.',
  partial:
    'Some lines are waiting. Exits with 2 for a manual step, and with 1 if [another line has failed](../guides/rollback.md#choose-what-a-failed-run-does).',
  awaiting: 'Waiting for approval.',
  failed: 'A line or the run failed.',
  rejected: 'An approver rejected the plan. Nothing was applied.',
  cancelled: 'A user stopped the run. Applied changes stay.',
  expired: 'Not approved in time. Nothing was applied.',
  superseded: 'A later run replaced it, or the pull request closed.',
  stale: 'A newer commit is applied already.',
  skipped: 'The policy gives the pull request no [preview](../guides/previews.md), or not yet.',
  'fenced-out': 'It lost its lease to another run.',
};

/** @param shown the text of the middle column. */
function statusTable<Name extends string>(
  head: readonly [string, string],
  texts: Readonly<Record<Name, string>>,
  shown: (name: Name) => string,
): string {
  const rows = (Object.keys(texts) as Name[]).map((name) => [code(name), shown(name), texts[name]]);
  return table([...head, 'Meaning'], rows);
}

export const planStatuses = (): string =>
  statusTable(['Status', 'Shown as'], planned, (name) => statusStyles[name].word);
export const lineStatuses = (): string =>
  statusTable(['Status', 'Shown as'], applied, (name) => statusStyles[name].word);
export const driftKinds = (): string => statusTable(['Kind', 'Shown as'], drifts, (name) => driftLabels[name]);
export const runStatuses = (): string =>
  statusTable(['Run status', 'Exit'], runs, (name) => String(exitCodeByStatus[name]));

export function inputStates(): string {
  const rows = Object.entries(inputs).map(([name, text]) => [code(name), text]);
  return table(['State', 'Meaning'], rows);
}
