import { problemOf } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { always } from '../../ports/condition.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { channelKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** The `SURFACE` item: ids of a scope's comment, check and card, so they can be updated in place. */
export interface PublishedIds {
  readonly comment?: number;
  /** `run` last updated the check. */
  readonly check?: { readonly commit: string; readonly id: number; readonly run?: string };
  /** The run that owns the scope's latest Slack card. */
  readonly card?: { readonly run: string };
  /** The approval comment on the merged pull request, and the run it reports. */
  readonly told?: { readonly pullRequest: number; readonly comment: number; readonly run: string };
}

export async function readPublishedIds(ports: Pick<Ports, 'table'>, run: Run): Promise<PublishedIds> {
  return ((await ports.table.get(channelKey(runScope(run)))) ?? {}) as PublishedIds;
}

export async function savePublishedIds(ports: Pick<Ports, 'table' | 'ids'>, run: Run, shown: PublishedIds): Promise<void> {
  await write(ports, channelKey(runScope(run)), { set: { ...shown } }, always);
}

/** Logs publishing errors instead of failing the run. */
export async function tryPublish(ports: Pick<Ports, 'redactor' | 'table' | 'clock' | 'ids' | 'log'>, run: Run, show: () => Promise<void>): Promise<void> {
  try {
    await show();
  } catch (error) {
    const problem = problemOf(error);
    ports.log.warn('could not publish to GitHub or Slack', { run: run.id, code: problem.code });
    await logEvent(ports, run, 'surface failed', { problem: maskProblem(ports, { code: 'SURFACE_FAILED', message: problem.message }) });
  }
}

export const withInstallationName = ({ stackName }: Pick<Ports, 'stackName'>, report: RunReport): ShownReport =>
  stackName === undefined ? report : { ...report, stack: stackName };
