import { type Finding, passed, warning } from './finding.ts';

/** Executions left for the HTTP functions, the schedule and dead letters. */
const HEADROOM = 4;
/** Lambda's lowest maximum for a queue mapping. */
const MIN_CONCURRENCY = 2;

/** Whether the queue mappings fit into the account's Lambda quota. A stack without the parameters has their defaults. */
export function concurrencyFinding(quota: number, parameters: Readonly<Record<string, string>>): Finding {
  const needed = Number(parameters['ControlConcurrency'] ?? 10) + Number(parameters['LineConcurrency'] ?? 50) + HEADROOM;
  const says = `the account may run ${quota} functions at once`;
  if (quota >= needed) return passed('concurrency', says);
  const control = Math.max(MIN_CONCURRENCY, Math.floor((quota - HEADROOM) / 6));
  const lines = Math.max(MIN_CONCURRENCY, quota - HEADROOM - control);
  return warning(
    'concurrency',
    `${says} and Lockkeeper uses up to ${needed}: Lambda will throttle large runs and webhooks`,
    `Raise “Concurrent executions” in Service Quotas, or run \`npx cdk deploy --parameters ControlConcurrency=${control} --parameters LineConcurrency=${lines}\`.`,
  );
}
