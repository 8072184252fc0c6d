import { cliRoutes } from '../../../../events/cli-request.ts';
import { problemOf } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { prefixOf } from '../../backends/remote/outputs.ts';
import { type Remedies, remediesFor } from '../../backends/remote/remedies.ts';
import { type Finding, failure, passed, warning } from '../report.ts';
import { appFindings } from './app.ts';
import { type CliVersion, cfnStackFindings } from './cloudformation.ts';
import { concurrencyFinding } from './concurrency.ts';
import { consoleFindings } from './console.ts';
import { memoryFindings } from './memory.ts';
import type { Probes } from './probes.ts';
import { queueFindings } from './queues.ts';
import {
  notifySecretFindings,
  planSecretsFinding,
  rehearsalFindings,
  type SecretFindings,
  secretFindings,
  standInFindings,
} from './secrets.ts';
import { slackFindings } from './slack.ts';
import { stackToolFindings } from './stack-tools.ts';
import { tableWritersFinding } from './table-writers.ts';

interface CheckSubject extends CliVersion {
  readonly installation: string;
  readonly now: number;
  /** The policy in the working tree, if it has a valid one. */
  readonly policy?: Policy | undefined;
}

/**
 * Checks an installation in setup order. Stops if the CloudFormation stack is unusable; other failures do not stop later checks. `mask`
 * removes secrets from error messages.
 */
export async function runChecks(
  probes: Probes,
  { installation: name, now, policy, ...own }: CheckSubject,
  mask: (text: string) => string,
): Promise<Finding[]> {
  const attempt = tryWith(mask);
  const cfnStack = await probes.cfnStack(name);
  const found = cfnStackFindings(name, cfnStack, own);
  if (!cfnStack || found.some(({ check, ok }) => check === 'stack' && !ok)) return found;
  const { outputs, parameters } = cfnStack;
  const remedies = remediesFor(name, cfnStack);
  const webhookUrl = String(outputs['WebhookUrl']);
  const prefix = prefixOf(String(outputs['WebhookSecretName']));
  const list = parameters['Repositories'] ?? '';
  const secrets: SecretFindings = await secretFindings(probes, outputs).catch((error) => ({
    findings: [checkFailed('secrets', error, mask)],
  }));
  const { app } = secrets;
  return [
    ...found,
    ...secrets.findings,
    ...(await attempt('webhook', async () => [webhookFinding(await probes.ping(webhookUrl), webhookUrl)])),
    ...(app
      ? await attempt('GitHub App', () =>
          appFindings(probes.app(app, outputs['GithubApiUrl']), { webhookUrl, list, now, policy }),
        )
      : [appNotChecked]),
    ...(await attempt('Slack', () =>
      slackFindings(probes, { id: String(outputs['SlackSecretName']), url: String(outputs['SlackInteractionsUrl']) }),
    )),
    ...(await attempt('console', () => consoleFindings(probes, outputs))),
    ...(await attempt('CLI API', async () => [await cliApiFinding(probes, outputs['CliApiUrl'], remedies)])),
    await tableWritersFinding(probes, String(outputs['TableName'])),
    ...(await attempt('secrets of plans', async () => {
      const names = await probes.secretNames(`${prefix}/`);
      return [
        planSecretsFinding(names, prefix),
        ...standInFindings(names, prefix, policy),
        ...rehearsalFindings(names, prefix, policy),
        ...notifySecretFindings(names, prefix, policy),
      ];
    })),
    ...(await attempt('control queue', () => queueFindings(probes, 'control', outputs, remedies))),
    ...(await attempt('lines queue', () => queueFindings(probes, 'lines', outputs, remedies))),
    ...(await attempt('tool projects', () => stackToolFindings(probes, outputs, remedies))),
    ...(await attempt('schedule', async () => [
      scheduleFinding(await probes.scheduleState(String(outputs['ScheduleName'])), remedies),
    ])),
    ...(await attempt('alarms', async () => [
      alarmFinding(await probes.subscriptions(String(outputs['AlarmTopicArn']))),
    ])),
    ...(await attempt('concurrency', async () => [
      concurrencyFinding(await probes.concurrency(), { parameters, hasConsole: 'ConsoleUrl' in outputs }, remedies),
    ])),
    ...memoryFindings(parameters, remedies),
  ];
}

const appNotChecked = failure('GitHub App', 'not checked, because the App’s secret is unusable', {
  verb: 'setup',
  to: 'register the App',
});

const tryWith =
  (mask: (text: string) => string) =>
  (check: string, run: () => Promise<Finding[]>): Promise<Finding[]> =>
    run().catch((error) => [checkFailed(check, error, mask)]);

function checkFailed(check: string, error: unknown, mask: (text: string) => string): Finding {
  const reason = error instanceof Error ? error.message : problemOf(error).message;
  return failure(check, `the check could not run: ${mask(reason)}`, 'Check your AWS permissions and network access.');
}

function webhookFinding(status: number, url: string): Finding {
  if (status === 401) return passed('webhook', `${url} refuses an unsigned request with 401`);
  const remedy =
    status === 503
      ? 'The function cannot read its secret. See the checks above, then its log.'
      : 'Check the webhook function’s log. See docs/guides/runbook.md.';
  return failure('webhook', `${url} returned ${status} for an unsigned request; expected 401`, remedy);
}

/** Checks that the routes for commands and decisions exist and refuse an unsigned request. */
async function cliApiFinding(
  probes: Pick<Probes, 'ping'>,
  url: string | undefined,
  remedies: Remedies,
): Promise<Finding> {
  const check = 'CLI API';
  if (!url) {
    const says = 'the installation has no API for commands and decisions, so this CLI can only read it';
    return failure(check, says, ...remedies.deploy, 'Then follow docs/guides/upgrade.md.');
  }
  for (const route of cliRoutes) {
    const status = await probes.ping(`${url}/${route}`);
    // An older version lacks the newer routes.
    const remedy = [...remedies.deploy, 'If that changes nothing, the route was edited.', ...remedies.revertDrift];
    if (status !== 403)
      return failure(check, `${url}/${route} returned ${status} for an unsigned request; expected 403`, ...remedy);
  }
  return passed(check, `${url} refuses unsigned requests with 403`);
}

function alarmFinding(confirmed: number): Finding {
  if (confirmed > 0)
    return passed('alarms', `${confirmed} confirmed ${confirmed === 1 ? 'subscription' : 'subscriptions'}`);
  const remedy = 'Subscribe to the alarm topic. See docs/guides/runbook.md.';
  return warning('alarms', 'alarms notify no one: the SNS topic has no confirmed subscription', remedy);
}

function scheduleFinding(state: string | undefined, remedies: Remedies): Finding {
  if (state === 'ENABLED') return passed('schedule', 'enabled');
  if (state === undefined) return failure('schedule', 'the schedule does not exist', ...remedies.revertDrift);
  const remedy = 'Enable it in EventBridge Scheduler. Stalled runs are not resumed without it.';
  return failure('schedule', `the schedule is ${state.toLowerCase()}`, remedy);
}
