/** What a release's revisions say: who made them, whether an operation is running, and what is installed. */
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { type Labels, labelsOf, type Revision } from './revisions.ts';

/** The job that starts an operation. */
export interface Operator {
  /** The same for every job of one line in one installation, and for no other. */
  readonly owner: string;
  /** When the job began, and when it is certain to have ended, in seconds since 1970. */
  readonly began: number;
  readonly deadline: number;
}

const label = (name: 'owner' | 'operation' | 'deadline' | 'inputs' | 'waits'): string => `lockkeeper.dev/${name}`;

/**
 * Helm copies labels to later revisions, also when a person upgrades or rolls back. So the labels name the one
 * operation that they were written for: the number of the revision that it makes, or `<number>.uninstall`.
 */
export const operationLabels = ({ owner, deadline }: Operator, operation: string, inputs?: string): Labels => ({
  [label('owner')]: owner,
  [label('operation')]: operation,
  [label('deadline')]: `${deadline}`,
  ...(inputs === undefined ? {} : { [label('inputs')]: inputs }),
});

export const waitsLabel = (waits: boolean): Labels => ({ [label('waits')]: `${waits}` });

/** Whether no job has seen the revision's objects ready: it did not wait, or ended before the ledger had its result. */
export const isUnchecked = (revision: Revision, recorded: { readonly serial?: number } | undefined): boolean =>
  labelsOf(revision)[label('waits')] === 'false' ||
  (recorded !== undefined && (recorded.serial ?? 0) < revision.record.version);

export const uninstallOf = ({ record }: Revision): string => `${record.version}.uninstall`;

export const inputsOf = (revision: Revision): string | undefined => labelsOf(revision)[label('inputs')];

/** The label's number can exceed the revision's, because a restore labels the revision that it returns to. */
export const isOurRevision = (revision: Revision): boolean =>
  Number.parseInt(labelsOf(revision)[label('operation')] ?? '', 10) >= revision.record.version;

export const isOurUninstall = (revision: Revision): boolean =>
  labelsOf(revision)[label('operation')] === uninstallOf(revision);

/** Our uninstall keeps the history until the objects are gone, so one that left it behind was interrupted. */
export function isUnfinished(revision: Revision): boolean {
  const { status } = revision.record.info;
  return /^pending-|^uninstalling$/.test(status) || (status === 'uninstalled' && isOurUninstall(revision));
}

/** Helm marks a revision `superseded` once a later one has succeeded. */
export const hasSucceeded = ({ record }: Revision): boolean => ['deployed', 'superseded'].includes(record.info.status);

/**
 * Whether Lockkeeper started the unfinished operation, and its process is gone. A line's job runs only after the
 * line's earlier jobs have ended (P9). Any other job, as under a retired key, has ended by its deadline.
 */
export function isAbandoned(revision: Revision, { owner, began }: Operator): boolean {
  const { record } = revision;
  const labels = labelsOf(revision);
  const operation = record.info.status.startsWith('uninstall') ? uninstallOf(revision) : `${record.version}`;
  // mutation-point: helm.own-operation
  if (!isUnfinished(revision) || labels[label('operation')] !== operation) return false;
  return labels[label('owner')] === owner || Number(labels[label('deadline')]) < began;
}

/** @throws ToolFailed `busy` */
export function rejectOthersOperation(latest: Revision | undefined, operator: Operator, release: string): void {
  if (!latest || !isUnfinished(latest) || isAbandoned(latest, operator)) return;
  const { status, last_deployed: since } = latest.record.info;
  const remedy = status === 'uninstalling' || latest.record.version === 1 ? 'uninstall' : 'rollback';
  throw new ToolFailed({
    cause: 'busy',
    message: `Revision ${latest.record.version} of the release is ${status}, and this line did not start that.`,
    lock: {
      who: `another Helm operation. If it is no longer running, run \`helm ${remedy} ${release}\``,
      operation: status,
      ...(since !== undefined && status !== 'uninstalling' && { since }),
    },
  });
}

/** The revisions of the installation that exists. Empty after an uninstall, even one that kept the history. */
export function installation(revisions: readonly Revision[]): Revision[] {
  const latest = revisions.at(-1);
  if (latest === undefined || (latest.record.info.status === 'uninstalled' && !isUnfinished(latest))) return [];
  return revisions.filter(({ record }) => record.info.first_deployed === latest.record.info.first_deployed);
}

/** The last revision that succeeded, and those that failed after it. Any of their objects can exist. */
export const inEffect = (installed: readonly Revision[]): Revision[] =>
  installed.slice(Math.max(0, installed.findLastIndex(hasSucceeded)));
