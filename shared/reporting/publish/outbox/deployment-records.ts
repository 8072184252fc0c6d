/** What a scope's GitHub deployments should say. The lease's fence orders them, so a late or repeated step changes nothing (P12). */

import type { RunReport, RunStatus } from '../../../model/run/report.ts';
import { isLinkable } from '../../../plan/preview-address.ts';
import type { Deployment, DeploymentStatus } from '../../../ports/code-host.ts';

export interface DeploymentRecord {
  readonly deployment: Deployment;
  readonly status: DeploymentStatus;
  /** Of the run's latest round that applied. */
  readonly fence: number;
  /** The `progress` of the status's origin. */
  readonly progress: number;
}

export const applying: DeploymentStatus = { state: 'in_progress', description: 'Applying' };
export const replaced: DeploymentStatus = { state: 'inactive', description: 'Replaced by a later run' };
export const removed: DeploymentStatus = { state: 'inactive', description: 'Removed' };
export const undone: DeploymentStatus = { state: 'inactive', description: 'Undone' };

/** Fixed texts, since other tools receive them. */
const statuses: Readonly<Record<RunStatus, DeploymentStatus>> = {
  complete: { state: 'success', description: 'Applied' },
  partial: { state: 'in_progress', description: 'Waiting for a provider or a manual step' },
  awaiting: { state: 'pending', description: 'Waiting for approval of the remaining changes' },
  failed: { state: 'failure', description: 'Failed' },
  'fenced-out': { state: 'failure', description: 'Stopped after it lost its lease' },
  rejected: { state: 'error', description: 'The remaining changes were rejected' },
  expired: { state: 'error', description: 'The remaining changes were not approved in time' },
  cancelled: { state: 'error', description: 'Cancelled' },
  superseded: replaced,
  stale: replaced,
  skipped: { state: 'inactive', description: 'Skipped' },
};

/** A run whose pull request was closed meanwhile has become a destroy. */
export function statusOfReport({ kind, status, previews = [] }: RunReport): DeploymentStatus {
  if (kind === 'destroy') return { state: 'inactive', description: 'Stopped for a removal' };
  const url = previews.map(({ url }) => url).find(isLinkable);
  return { ...statuses[status], ...(url !== undefined && { environmentUrl: url }) };
}

const isOpen = ({ status }: DeploymentRecord): boolean => status.state === 'pending' || status.state === 'in_progress';
const isActive = ({ status }: DeploymentRecord): boolean => status.state === 'success';

/** Whether GitHub shows it as live or at work, so that something must still end it. */
export const needsEnding = (record: DeploymentRecord): boolean => isOpen(record) || isActive(record);

/**
 * Adds a run's status to the records, which are oldest first. Any later run ends one that is unfinished, but only a successful one ends
 * what is live.
 */
export function withRecord(records: readonly DeploymentRecord[], next: DeploymentRecord): readonly DeploymentRecord[] {
  const known = records.find(({ deployment }) => deployment.run === next.deployment.run);
  const isLatest = records.every(({ fence }) => fence < next.fence);
  if (!isLatest && !(known?.fence === next.fence && mayChange(known, next))) return records;
  const all = isLatest
    ? [...records.filter((record) => record !== known), next]
    : records.map((record) => (record === known ? next : record));
  return withEnded(all, replaced, (record) => record.fence < next.fence && (isOpen(record) || isActive(next)));
}

/** A release stays live if a later round of its run ends without writing. */
const mayChange = (known: DeploymentRecord, next: DeploymentRecord): boolean =>
  known.status.state !== 'inactive' && known.progress <= next.progress && (!isActive(known) || isActive(next));

export const withEnded = (
  records: readonly DeploymentRecord[],
  status: DeploymentStatus,
  ends: (record: DeploymentRecord) => boolean,
): readonly DeploymentRecord[] =>
  records.map((record) => (needsEnding(record) && ends(record) ? { ...record, status } : record));
