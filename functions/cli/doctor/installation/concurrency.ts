import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, passed, warning } from '../report.ts';

/** Executions left for the HTTP functions, the schedule and dead letters. */
const HEADROOM = 4;
/** Lambda's lowest maximum for a queue mapping. */
const MIN_CONCURRENCY = 2;

/**
 * Returns limits that fit the Lambda quota, or undefined if the current ones do. A CloudFormation stack without the
 * parameters has their defaults.
 */
export function fitConcurrency(
  quota: number,
  parameters: Readonly<Record<string, string>>,
): Record<'needed' | 'control' | 'lines', number> | undefined {
  const needed =
    Number(parameters['ControlConcurrency'] ?? 10) + Number(parameters['LineConcurrency'] ?? 50) + HEADROOM;
  const control = Math.max(MIN_CONCURRENCY, Math.floor((quota - HEADROOM) / 6));
  return quota >= needed
    ? undefined
    : { needed, control, lines: Math.max(MIN_CONCURRENCY, quota - HEADROOM - control) };
}

/** Whether the queue mappings fit into the account's Lambda quota. */
export function concurrencyFinding(
  quota: number,
  parameters: Readonly<Record<string, string>>,
  remedies: Remedies,
): Finding {
  const says = `the account may run ${quota} functions at once`;
  const fit = fitConcurrency(quota, parameters);
  if (!fit) return passed('concurrency', says);
  const { needed, control, lines } = fit;
  return warning(
    'concurrency',
    `${says} and Lockkeeper uses up to ${needed}: Lambda will throttle large runs and webhooks`,
    'Raise “Concurrent executions” in Service Quotas, or lower the concurrency.',
    ...remedies.setConcurrency(control, lines),
  );
}
