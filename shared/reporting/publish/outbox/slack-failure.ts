/** Why a run's Slack card could not be written. The run's check says so until Slack accepts it. */
import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { always } from '../../../ports/table.ts';
import type { BasePorts } from '../../../runtime/ports.ts';
import { runTtl } from '../../../store/runs/run-log.ts';
import { isText } from '../../../table/damaged.ts';
import { chatKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';

const keyOf = (run: Run) => chatKey(run.id, 'failure');

export const hasFailed = ({ status }: Pick<RunReport, 'status'>): boolean =>
  status === 'failed' || status === 'fenced-out';

/** Spares runs that cannot have a card a table read. Later rounds count, because a crashed release can resume after its failure was posted. */
export const mayHaveCard = (run: Run, report: RunReport): boolean =>
  (run.settings.slack !== undefined && run.approval.request !== undefined) ||
  (run.pullRequest === undefined && (hasFailed(report) || run.round > 1));

export async function readSlackFailure(
  { table }: Pick<BasePorts, 'table'>,
  run: Run,
  report: RunReport,
): Promise<string | undefined> {
  const item = mayHaveCard(run, report) ? await table.get(keyOf(run)) : undefined;
  return item && (isText(item['why']) ? item['why'] : `The reason is unknown: item ${item.pk} ${item.sk} is damaged.`);
}

/** Records a masked reason, or that the card is up to date. Only the first reason is kept, because the check is rewritten for each change. */
export async function recordSlackFailure(
  ports: BasePorts,
  run: Run,
  why: string | undefined,
): Promise<'changed' | 'same'> {
  if (((await ports.table.get(keyOf(run))) === undefined) === (why === undefined)) return 'same';
  const ttl = runTtl(ports.clock.now());
  await write(ports, keyOf(run), why === undefined ? { delete: true } : { put: { format: 1, why, ttl } }, always);
  return 'changed';
}

export const hasSlackFailure = async ({ table }: Pick<BasePorts, 'table'>, run: Run): Promise<boolean> =>
  (await table.get(keyOf(run))) !== undefined;
