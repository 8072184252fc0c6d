/** Queries of the policy's `notify`. */
import type { NotifyEntry, NotifyTopic, Receiver } from '../model/config/notify.ts';
import type { Policy } from '../model/config/policy.ts';
import type { RunSettings } from '../model/run/run-settings.ts';
import type { FailureNoticeSettings } from '../model/scan/failure-streak.ts';
import { alwaysProtected, environmentPolicy } from './policy.ts';

type WithNotify = Pick<Policy, 'notify'>;

/** An installation reads every receiver's secrets from here, because no pull request can run in this environment. */
export const notifySecretsEnvironment = alwaysProtected;

/** Without `environment`, all entries. */
export const notifyEntriesOf = ({ notify = [] }: WithNotify, environment?: string): NotifyEntry[] =>
  notify.filter(({ environments }) => environment === undefined || (environments?.includes(environment) ?? true));

/** Identifies a receiver, also in messages. It has no secret value. */
export const receiverName = ({ format, url }: Receiver): string => `${format} ${url}`;

/** Entries that overlap give their receiver once. */
export const distinctReceivers = <T extends Receiver>(entries: readonly T[]): T[] => [
  ...new Map(entries.map((entry) => [receiverName(entry), entry])).values(),
];

export const receiversOf = (policy: WithNotify, environment: string, topic: NotifyTopic): Receiver[] =>
  distinctReceivers(notifyEntriesOf(policy, environment).filter(({ on }) => on.includes(topic)));

/** The addresses of the receivers' URLs and signing keys. */
export const notifySecrets = (policy: WithNotify, environment?: string): string[] => [
  ...new Set(
    notifyEntriesOf(policy, environment).flatMap((one) =>
      one.format === 'webhook' ? [one.url, one.signingSecret] : one.url,
    ),
  ),
];

/** Kept with a run, so that one without receivers need not read the policy again to find that out. */
export function notifySettings(policy: WithNotify, environment: string): Pick<RunSettings, 'notifies'> {
  const topics = new Set(notifyEntriesOf(policy, environment).flatMap(({ on }) => on));
  return topics.size === 0 ? {} : { notifies: [...topics] };
}

/** Undefined unless the environment asks to hear of failing scans. */
export function failureNoticeSettings(policy: Policy, environment: string): FailureNoticeSettings | undefined {
  const { drift, slack } = environmentPolicy(policy, environment);
  if (!drift.enabled || drift.notifyAfterFailures === undefined) return undefined;
  const hasReceivers = receiversOf(policy, environment, 'drift').length > 0;
  return { after: drift.notifyAfterFailures, hasReceivers, ...(slack && { channel: slack.channel }) };
}
