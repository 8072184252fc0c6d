import {
  checkAllowListFits,
  checkMemoryCap,
  checkSetting,
  defaultSecretsPrefix,
  memoryCapName,
  setupDescription,
} from '../../../../infra/constructs/settings.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import { githubApiUrl } from '../../../../shared/platform/github/client/urls.ts';
import { GITHUB_API_URL } from '../../../../shared/platform/github/code-host.ts';
import { type CfnStack, prefixOf } from '../../backends/remote/outputs.ts';
import { installationReader, type Remedies, remediesFor } from '../../backends/remote/remedies.ts';
import { findRemote } from '../../checkout/git/remote.ts';
import { buildQuotaFinding } from '../../doctor/installation/build-quota.ts';
import { concurrencyFinding, fitConcurrency } from '../../doctor/installation/concurrency.ts';
import { memoryFindings } from '../../doctor/installation/memory.ts';
import type { Probes } from '../../doctor/installation/probes.ts';
import type { Finding } from '../../doctor/report.ts';
import { ask, clientSecretInput, type SetupSession } from '../session/session.ts';

export interface Settings {
  readonly secretsPrefix: string;
  readonly githubApiUrl: string;
  readonly hasConsole: boolean;
  readonly parameters: Readonly<Record<string, string>>;
}

export const settingsOf = ({ outputs, parameters }: CfnStack): Settings => ({
  secretsPrefix: prefixOf(String(outputs['WebhookSecretName'])),
  githubApiUrl: outputs['GithubApiUrl'] ?? GITHUB_API_URL,
  hasConsole: outputs['ConsoleUrl'] !== undefined,
  parameters,
});

/** Applies the flags to an installation's settings. @throws LockkeeperError USAGE for a change that would lose a key. */
export function updatedSettings(session: SetupSession, current: Settings): Settings {
  const settings = withFlags(session, current);
  if (settings.parameters['Repositories'] !== current.parameters['Repositories'] || session.input.console)
    checkFits(session, settings);
  if (settings.secretsPrefix !== current.secretsPrefix) {
    const message = `${session.installation} uses the prefix ${current.secretsPrefix}. Changing it would replace the encryption keys.`;
    throw usageError(message, 'Leave out --secrets-prefix.');
  }
  if (settings.githubApiUrl !== current.githubApiUrl && !session.input.replaceGithubApp) {
    const message = `${session.installation} uses ${current.githubApiUrl}. Another GitHub site needs another App.`;
    throw usageError(message, 'Add --replace-github-app, or leave out --github-url.');
  }
  return settings;
}

/** Chooses the settings of a new installation from the flags, the git remote and the account's quotas. */
export async function initialSettings(session: SetupSession, probes: Probes): Promise<Settings> {
  const limits = await checkQuotas(session, probes);
  const remote = await findRemote(session.cwd).catch(() => undefined);
  const repositories = await ask(session, 'repositories', remote && `${remote.owner}/${remote.name}`);
  const name = session.installation.toLowerCase();
  const settings = withFlags(session, {
    // A name such as `prod` alone would give the controller access to unrelated secrets under prod/.
    secretsPrefix: name.startsWith(defaultSecretsPrefix) ? name : `${defaultSecretsPrefix}-${name}`,
    githubApiUrl: session.environment['GITHUB_API_URL'] || GITHUB_API_URL,
    hasConsole: false,
    parameters: { Repositories: repositories, ...limits },
  });
  checkFits(session, settings);
  return settings;
}

const checkFits = ({ installation }: SetupSession, { parameters, secretsPrefix, hasConsole }: Settings): void =>
  checkAllowListFits(parameters['Repositories'] ?? '', installation, secretsPrefix, hasConsole);

function withFlags({ input, supplied }: SetupSession, base: Settings): Settings {
  const hasConsole = input.console ?? base.hasConsole;
  if (!hasConsole && (input.replaceClientSecret || supplied.has(clientSecretInput)))
    throw usageError('Only the console uses a client secret.', 'Add --console, or leave out the client secret.');
  return {
    hasConsole,
    secretsPrefix: checkSetting('secretsPrefix', input.secretsPrefix ?? base.secretsPrefix, '--secrets-prefix'),
    githubApiUrl: input.githubUrl === undefined ? base.githubApiUrl : githubApiUrl(input.githubUrl),
    parameters: {
      ...base.parameters,
      ...(input.repositories !== undefined && {
        Repositories: checkSetting('repositories', input.repositories, '--repositories'),
      }),
      ...(input.controlConcurrency && { ControlConcurrency: String(input.controlConcurrency) }),
      ...(input.lineConcurrency && { LineConcurrency: String(input.lineConcurrency) }),
      ...(input.maxFunctionMemory && {
        [memoryCapName]: String(checkMemoryCap(input.maxFunctionMemory, '--max-function-memory')),
      }),
    },
  };
}

/** Reports the CodeBuild and Lambda quotas, and returns lower concurrency parameters if the defaults do not fit. */
async function checkQuotas({ reporter, reader, input }: SetupSession, probes: Probes): Promise<Record<string, string>> {
  const builds = await buildQuotaFinding(probes.buildQuota);
  reporter.note(say(reader, `Quota: ${builds.says}.`, ...(builds.remedy ?? [])));
  try {
    const quota = await probes.concurrency();
    const fit = fitConcurrency(quota, { parameters: {}, hasConsole: input.console === true });
    reporter.note(
      `Quota: the account may run ${quota} Lambda functions at once${fit ? ', so the default concurrency is lowered' : ''}.`,
    );
    return fit ? { ControlConcurrency: String(fit.control), LineConcurrency: String(fit.lines) } : {};
  } catch (error) {
    reporter.note(
      `Quota: the Lambda quota could not be read (${exceptionName(error)}). Using the default concurrency.`,
    );
    return {};
  }
}

export const setupRemedies = ({ installation }: SetupSession): Remedies =>
  remediesFor(installation, { outputs: {}, description: setupDescription });

/** Prints the notes that doctor will have about Lambda's limits with these settings. Doctor reports a quota that cannot be read. */
export async function warnAboutLimits(session: SetupSession, probes: Probes, settings: Settings): Promise<void> {
  const quota = await probes.concurrency().catch(() => Number.POSITIVE_INFINITY);
  warn(session, concurrencyFinding(quota, settings, setupRemedies(session)));
  warnAboutMemory(session, settings);
}

export function warnAboutMemory(session: SetupSession, { parameters }: Settings): void {
  for (const finding of memoryFindings(parameters, setupRemedies(session))) warn(session, finding);
}

function warn({ reporter, installation }: SetupSession, { says, remedy }: Finding): void {
  if (remedy) reporter.note(say(installationReader(installation), `Quota: ${says}.`, ...remedy));
}
