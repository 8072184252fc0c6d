/** One outbox item holds a scope's GitHub deployments, so that one writer sends them in order. */

import { isDeepStrictEqual } from 'node:util';
import type { Problem } from '../../../errors/error.ts';
import { listOf, mapOf, number, record, text } from '../../../json/shape.ts';
import type { Run } from '../../../model/run/run.ts';
import type { Deployment, DeploymentStatus, HostDeployments, Repository } from '../../../ports/code-host.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import { deploymentsOutboxKey } from '../../../table/outbox-keys.ts';
import { epochSeconds } from '../../../time/timestamps.ts';
import { type DeploymentRecord, needsEnding } from './deployment-records.ts';
import { type OutboxItem, type OutboxPorts, submit } from './outbox.ts';

export interface DeploymentsItem extends OutboxItem {
  /** Oldest first. */
  readonly records: readonly DeploymentRecord[];
  /** What GitHub has, by run. */
  readonly posted?: Readonly<Record<string, Posted>>;
  readonly ttl: number;
}

/** Without an id, the deployment was over before it could be created. */
interface Posted {
  readonly id?: number;
  readonly status: DeploymentStatus;
}

const isStatus = record({ state: text, description: text });
const isRecords = listOf(
  record({ deployment: record({ run: text, commit: text }), status: isStatus, fence: number, progress: number }),
);
const isPosted = mapOf(record({ status: isStatus }, { id: number }));

/** A damaged part counts as empty. */
const recordsOf = (item: DeploymentsItem | undefined): DeploymentsItem['records'] =>
  item && isRecords(item.records) ? item.records : [];
const postedOf = (item: DeploymentsItem | undefined): Readonly<Record<string, Posted>> =>
  item?.posted && isPosted(item.posted) ? item.posted : {};

/** Bounds the item while GitHub refuses every write. */
const maxUnsent = 50;

/** Changes the records of the run's scope. Returns why GitHub refused the write, which will be repeated. */
export function submitDeployments(
  ports: OutboxPorts,
  {
    repository,
    plan,
    environment,
    scope,
  }: Pick<Run, 'repository' | 'environment' | 'scope'> & { readonly plan: Pick<Run['plan'], 'name'> },
  change: (records: readonly DeploymentRecord[]) => readonly DeploymentRecord[],
): Promise<Problem | undefined> {
  const requestFor = async (known: DeploymentsItem | undefined) => {
    const all = change(recordsOf(known));
    if (isDeepStrictEqual(all, recordsOf(known))) return undefined;
    const posted = postedOf(known);
    const isUnsent = ({ deployment, status }: DeploymentRecord): boolean =>
      !isDeepStrictEqual(posted[deployment.run]?.status, status);
    const unsent = all.filter(isUnsent).slice(-maxUnsent);
    // The newest stays, because its fence keeps out late updates from older runs.
    const records = all.filter((kept) => needsEnding(kept) || unsent.includes(kept) || kept === all.at(-1));
    return { type: 'deployments' as const, repository, records };
  };
  const key = deploymentsOutboxKey(repository.id, plan.name, environment, scope);
  return submit(ports, key, requestFor, sendDeployments);
}

/** A release can stay live for much longer than runs are kept. */
const liveSeconds = 10 * 365 * 24 * 3600;

export async function sendDeployments(ports: OutboxPorts, item: DeploymentsItem): Promise<Partial<DeploymentsItem>> {
  const host = ports.codeHost.deployments;
  if (!host) return {};
  const [records, before] = [recordsOf(item), postedOf(item)];
  const posted: Record<string, Posted> = {};
  for (const deploymentRecord of records) {
    const known = before[deploymentRecord.deployment.run];
    const isCurrent = known && !item.unsure && isDeepStrictEqual(known.status, deploymentRecord.status);
    posted[deploymentRecord.deployment.run] = isCurrent
      ? known
      : await sendRecord(ports, host, item, deploymentRecord, known?.id);
  }
  return { posted, ...(records.some(needsEnding) && { ttl: epochSeconds(ports.clock.now()) + liveSeconds }) };
}

/** GitHub has no idempotency key, so this searches before it creates, and reads the status if an earlier attempt may have written it. */
async function sendRecord(
  ports: OutboxPorts,
  host: HostDeployments,
  { repository, records, unsure }: DeploymentsItem,
  record: DeploymentRecord,
  knownId: number | undefined,
): Promise<Posted> {
  const { deployment, status } = record;
  const found = knownId ?? (await host.find(repository, deployment));
  // GitHub dates a deployment by its creation, so one that is over would look like the latest.
  const isOver = status.state === 'inactive' || (!needsEnding(record) && record !== records.at(-1));
  if (found === undefined && isOver) return { status };
  const id = found ?? (await host.create(repository, deployment));
  const mayBeShown = found !== undefined && (unsure || knownId === undefined);
  if (!mayBeShown || !isDeepStrictEqual(await host.latestStatus(repository, id), status))
    await host.addStatus(repository, id, status, logUrlOf(ports, repository, deployment));
  return { id, status };
}

/** Without a console, the commit's checks have the result. */
const logUrlOf = (ports: OutboxPorts, repository: Repository, { run, commit }: Deployment): string =>
  consolePage(inConsole(ports, repository), run)?.url ??
  `${ports.codeHost.channels?.repositoryUrl(repository)}/commit/${commit}/checks`;
