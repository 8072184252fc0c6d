import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, passed, warning } from '../report.ts';

/** Lambda's lowest maximum for a queue mapping. */
const MIN_CONCURRENCY = 2;
/** Runs keep this many executions, if that leaves `LEAST_SPARE` for everything else. */
const SMALL_RUNS = 6;
const LEAST_SPARE = 4;

/**
 * Executions that runs should leave. At their APIs' rate limits, requests of 200 ms take 10 for webhooks, Slack and the
 * CLI, and 4 for the console. Dead letters take up to 4, and the schedule 1.
 */
const spareNeeded = (hasConsole: boolean): number => (hasConsole ? 19 : 15);

/** Service Quotas refuses a request that is not above AWS's default of 1,000, however low the account's own quota is. */
const requestQuota = (needed: number): string =>
  `Request more “Concurrent executions”: \`aws service-quotas request-service-quota-increase --service-code lambda --quota-code L-B99A9384 --desired-value ${Math.max(1001, needed)}\`.`;

interface ConcurrencySettings {
  readonly parameters: Readonly<Record<string, string>>;
  readonly hasConsole: boolean;
}

/** A CloudFormation stack without the parameters has their defaults. */
const usedByRuns = ({ parameters }: ConcurrencySettings): number =>
  Number(parameters['ControlConcurrency'] ?? 10) + Number(parameters['LineConcurrency'] ?? 50);

/** Returns lower limits that suit the Lambda quota better, or undefined if the current ones are low enough. */
export function fitConcurrency(
  quota: number,
  settings: ConcurrencySettings,
): Record<'control' | 'lines', number> | undefined {
  const room = quota - Math.max(LEAST_SPARE, Math.min(spareNeeded(settings.hasConsole), quota - SMALL_RUNS));
  const control = Math.max(MIN_CONCURRENCY, Math.floor(room / 6));
  const lines = Math.max(MIN_CONCURRENCY, room - control);
  return control + lines < usedByRuns(settings) ? { control, lines } : undefined;
}

/** Whether runs leave enough of the account's Lambda quota for requests. */
export function concurrencyFinding(quota: number, settings: ConcurrencySettings, remedies: Remedies): Finding {
  const [runs, needed] = [usedByRuns(settings), spareNeeded(settings.hasConsole)];
  const says = `the account may run ${quota} functions at once, and runs use up to ${runs}`;
  if (quota >= runs + needed) return passed('concurrency', says);
  const others = settings.hasConsole ? 'webhooks, Slack, the CLI and the console' : 'webhooks, Slack and the CLI';
  const throttled = quota < runs ? 'large runs, and requests' : 'bursts of requests';
  const fit = fitConcurrency(quota, settings);
  return warning(
    'concurrency',
    `${says}. That leaves ${Math.max(0, quota - runs)} for ${others}, which can need ${needed}. Lambda will throttle ${throttled}, and a throttled webhook waits for a sweep, which runs every 15 minutes`,
    requestQuota(runs + needed),
    ...(fit ? ['Until then, lower the concurrency.', ...remedies.setConcurrency(fit.control, fit.lines)] : []),
    'See docs/reference/limits.md#lambda-concurrency.',
  );
}
