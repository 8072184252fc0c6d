import { say } from '../../../shared/advice/sentences.ts';
import { statusOf } from '../../../shared/platform/aws/aws-errors.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { githubSend } from '../../../shared/platform/github/client/send.ts';
import { githubSiteUrl } from '../../../shared/platform/github/client/urls.ts';
import type { CommandResult } from '../../queries/result.ts';
import { explainAwsError } from '../backends/remote/aws-problem.ts';
import type { AwsClientSettings, CfnStack } from '../backends/remote/outputs.ts';
import { installationReader } from '../backends/remote/remedies.ts';
import { localCodeHash, readSetupPackage } from '../doctor/installation/local-build.ts';
import { runChecks } from '../doctor/installation/run-checks.ts';
import { doctorResult, type Finding, failure, passed } from '../doctor/report.ts';
import { isPlanSecret } from '../secrets/needed-secrets.ts';
import { type SecretStore, warnIfUnmaskable } from '../secrets/secret-store.ts';
import { type Account, openAccount } from './account/account.ts';
import { deploy } from './deploy/deploy.ts';
import { settingsOf } from './deploy/settings.ts';
import { checkAppFlags, connectGithubApp } from './github/connect-app.ts';
import { connectConsole } from './github/connect-console.ts';
import { type SetupSession, setupFailed, stopIfInterrupted } from './session/session.ts';
import { connectSlack } from './slack.ts';

interface SetupResult extends CommandResult {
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

/** Stores the supplied secrets, asks for the others that the plans need, and reports what is still missing. Replaces none. */
export async function storePlanSecrets(session: SetupSession, store: SecretStore): Promise<Finding> {
  const { needed, supplied, reporter, installation } = session;
  const stored = await store.names();
  const missing: string[] = [];
  for (const name of new Set([...supplied.keys(), ...needed.keys()].filter(isPlanSecret))) {
    if (stored.includes(name) && !supplied.has(name)) continue;
    const value = supplied.get(name) ?? (await askForSecret(session, name));
    if (!value) missing.push(name);
    else if (await store.create(name, value)) {
      reporter.note(`Stored ${name}.`);
      warnIfUnmaskable(session, name, value);
    } else
      reporter.note(
        say(installationReader(installation), `Kept the stored ${name}.`, {
          verb: 'set-secret',
          name,
          flags: { replace: true },
          to: 'change it',
        }),
      );
  }
  const check = 'secrets of plans';
  if (missing.length > 0)
    return failure(check, `not set: ${missing.join(', ')}`, { verb: 'set-secret', how: 'for each' });
  return passed(check, [...needed.keys()].join(', ') || 'no plan in this folder needs one');
}

async function askForSecret(
  { prompt, input, needed, reporter }: SetupSession,
  name: string,
): Promise<string | undefined> {
  if (!prompt || input.yes || input.skipSecrets) return undefined;
  if (needed.get(name)) reporter.note(`Create ${name} at ${needed.get(name)}`);
  return prompt(`Value of ${name} (hidden; Enter skips): `, { hidden: true });
}
