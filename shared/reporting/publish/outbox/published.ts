import { type Problem, problemOf } from '../../../errors/error.ts';
import { codec } from '../../../json/codec.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import { always } from '../../../ports/table.ts';
import { withCurrentProblem } from '../../../render/text/run/promotion.ts';
import type { ShownReport } from '../../../render/text/shown-report.ts';
import { maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { logEvent } from '../../../store/runs/run-log.ts';
import { channelKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { withPromotionStatus } from '../../status/promotion-status.ts';
import type { StatusPorts } from '../../status/waits.ts';

/** The `SURFACE` item: what a scope's runs have published. */
export interface PublishedIds {
  /** Written by older versions only. `run` last updated the check. */
  readonly check?: { readonly commit: string; readonly id: number; readonly run?: string };
  /** The run that owns the scope's latest Slack card. */
  readonly card?: { readonly run: string };
  /** The latest run that was reported on a merged pull request. Older versions stored neither its commit nor its start. */
  readonly mergedComment?: {
    readonly pullRequest?: number;
    readonly run: string;
    readonly commit?: string;
    readonly startedAt?: string;
  };
  /** Hashes of the orphans that the latest complete release found. */
  readonly orphans?: readonly string[];
}

const publishedCodec = codec<PublishedIds>({ mergedComment: 'told' });

export async function readPublishedIds(ports: Pick<Ports, 'table'>, run: Run): Promise<PublishedIds> {
  return publishedCodec.decode((await ports.table.get(channelKey(runScope(run)))) ?? {});
}

export async function savePublishedIds(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  shown: PublishedIds,
): Promise<void> {
  await write(ports, channelKey(runScope(run)), { set: publishedCodec.encode(shown) }, always);
}

type LogPorts = Pick<Ports, 'redactor' | 'table' | 'clock' | 'ids' | 'log'>;

/** Logs publishing errors instead of failing the run. Returns whether there was none. */
export async function tryPublish(
  ports: LogPorts,
  run: Pick<Run, 'id' | 'round'>,
  show: () => Promise<void>,
): Promise<boolean> {
  try {
    await show();
    return true;
  } catch (error) {
    const problem = problemOf(error);
    ports.log.warn('could not publish to GitHub or Slack', { run: run.id, code: problem.code });
    await logRefusal(ports, run, problem);
    return false;
  }
}

export async function logRefusal(
  ports: LogPorts,
  run: Pick<Run, 'id' | 'round'>,
  refusal: Problem | undefined,
): Promise<void> {
  if (refusal)
    await logEvent(ports, run, 'surface failed', {
      problem: maskProblem(ports, { code: 'SURFACE_FAILED', message: refusal.message }),
    });
}

/** Missing Slack credentials are not an error, because several installations may share one policy. */
export async function unlessSlackIsOff(
  ports: Pick<Ports, 'log'>,
  run: Pick<Run, 'id'>,
  show: () => Promise<unknown>,
): Promise<void> {
  try {
    await show();
  } catch (error) {
    if (problemOf(error).code !== 'SECRET_UNRESOLVED') throw error;
    ports.log.info('Slack is not configured for this installation', { run: run.id, why: problemOf(error).message });
  }
}

/** Adds what the chain says of the run's commit now. Idempotent. */
export const withChainState = async (ports: StatusPorts, run: Run, report: RunReport): Promise<ShownReport> =>
  withCurrentProblem(await withPromotionStatus(ports, run, report));

/** Adds what messages need besides the report: the installation's name and other plans for commands, and its console and the commit's files for links. */
export function withInstallationName(
  ports: Pick<Ports, 'mode' | 'installation' | 'consoleUrl'> & Partial<Pick<Ports, 'codeHost'>>,
  run: Run,
  report: RunReport,
): ShownReport {
  const { mode, installation, consoleUrl, codeHost } = ports;
  const site = codeHost?.channels?.repositoryUrl(run.repository);
  const filesUrl = site && `${site}/blob/${run.commit}`;
  const hasCheckbox = run.scan.onDashboard && hasPurpose(run, 'release', 'apply');
  const { amongPlans } = run.settings;
  return {
    ...report,
    ...definedFields({ mode, installation, consoleUrl, filesUrl, amongPlans }),
    ...(hasCheckbox && { isOnDashboard: true }),
  };
}
