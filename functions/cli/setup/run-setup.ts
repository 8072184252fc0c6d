import { statusOf } from '../../../shared/platform/aws/aws-errors.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { githubSend } from '../../../shared/platform/github/client/send.ts';
import { githubSiteUrl } from '../../../shared/platform/github/client/urls.ts';
import type { CommandResult } from '../../queries/result.ts';
import { explainAwsError } from '../backends/remote/aws-problem.ts';
import type { AwsClientSettings, CfnStack } from '../backends/remote/outputs.ts';
import { installationReader } from '../backends/remote/remedies.ts';
import type { Finding } from '../doctor/finding.ts';
import { localCodeHash, readSetupPackage } from '../doctor/installation/local-build.ts';
import { runChecks } from '../doctor/installation/run-checks.ts';
import { doctorResult } from '../doctor/report.ts';
import { type Account, openAccount } from './account/account.ts';
import { deploy } from './deploy/deploy.ts';
import { settingsOf } from './deploy/settings.ts';
import { checkAppFlags, connectGithubApp } from './github/connect-app.ts';
import { connectConsole } from './github/connect-console.ts';
import { storePlanSecrets } from './plan-secrets.ts';
import { type SetupSession, setupFailed, stopIfInterrupted } from './session/session.ts';
import { connectSlack } from './slack.ts';

export interface SetupResult extends CommandResult {
  /** The CloudFormation stack's outputs. Absent after a preview. */
  readonly outputs?: CfnStack['outputs'];
}

/** Deploys, connects GitHub and Slack, stores the plans' secrets and runs the checks of `doctor`. */
export async function runSetup(session: SetupSession, settings: AwsClientSettings): Promise<SetupResult> {
  checkAppFlags(session);
  return withAccount(session, settings, async (account) => {
    const { installed, action, summary } = await deploy(session, account, readSetupPackage());
    const document = { stack: session.installation, account: account.id, region: account.region, action, ...summary };
    if (!installed || session.input.dryRun)
      return { exit: 0, document: { ...document, dryRun: true }, text: () => 'Nothing was changed.\n' };
    const result = doctorResult(installationReader(session.installation), await configure(session, account, installed));
    const merged = { ...document, outputs: installed.outputs, ...result.document };
    return { ...result, document: merged, outputs: installed.outputs };
  });
}

/** Signs in, names the account, and explains the errors that AWS returns. */
export async function withAccount<T>(
  session: SetupSession,
  settings: AwsClientSettings,
  use: (account: Account) => Promise<T>,
): Promise<T> {
  let account: Account | undefined;
  try {
    account = await openAccount(session, settings);
    session.reporter.note(`Using AWS account ${account.id} in ${account.region} as ${account.caller}.`);
    return await use(account);
  } catch (thrown) {
    const error = explainAwsError(thrown);
    throw error instanceof Error && statusOf(error)
      ? setupFailed(`AWS returned ${error.name}: ${error.message}`)
      : error;
  } finally {
    session.reporter.progress.clear();
    account?.close();
  }
}

async function configure(session: SetupSession, { probes, secrets }: Account, installed: CfnStack): Promise<Finding[]> {
  const { installation, version, redactor } = session;
  const { secretsPrefix, githubApiUrl, parameters } = settingsOf(installed);
  const store = secrets(secretsPrefix);
  stopIfInterrupted(session);
  const consoleUrl = installed.outputs['ConsoleUrl'];
  const github = {
    store,
    send: githubSend({ baseUrl: githubApiUrl, clock: systemClock, redact: redactor.mask }),
    site: githubSiteUrl(githubApiUrl),
    webhookUrl: String(installed.outputs['WebhookUrl']),
    repositories: parameters['Repositories'] ?? '',
  };
  const key = await connectGithubApp(session, { ...github, consoleUrl });
  if (consoleUrl !== undefined)
    await connectConsole(
      session,
      { ...github, consoleUrl, acceptsClient: (client) => probes.acceptsClient(client, githubApiUrl) },
      key,
    );
  await connectSlack(session, store, probes, String(installed.outputs['SlackInteractionsUrl']));
  const planSecrets = await storePlanSecrets(session, store);
  stopIfInterrupted(session);
  session.reporter.note('Running doctor.');
  const own = { installation, version, code: localCodeHash(), now: Date.now() };
  const findings = await runChecks(probes, own, redactor.mask);
  // Doctor does not read the plans, and the listing it uses can lag behind new secrets by minutes.
  return findings.map((finding) => (finding.check === planSecrets.check ? planSecrets : finding));
}
