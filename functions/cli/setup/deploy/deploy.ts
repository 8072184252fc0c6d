import { isDeepStrictEqual } from 'node:util';
import { type SetupPackage, setupDescription } from '../../../../infra/settings.ts';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { githubSiteUrl } from '../../../../shared/platform/github/urls.ts';
import { requireOutputs } from '../../backends/remote/outputs.ts';
import type { StackDescription } from '../../doctor/probes.ts';
import { confirm } from '../../output/prompt.ts';
import { type SetupSession, setupFailed, stopIfInterrupted, waitFor } from '../session.ts';
import type { Account } from './account.ts';
import { type RenderedTemplate, renderTemplate, zipFunction } from './package.ts';
import { initialSettings, type Settings, settingsOf, updatedSettings, warnAboutConcurrency } from './settings.ts';
import { type Summary, summarize, summaryText } from './summary.ts';

export interface Deployment {
  readonly action: 'create' | 'update' | 'none';
  readonly summary?: Summary;
  /** Absent if the deployment was only previewed. */
  readonly installed?: StackDescription;
}

const MAX_DEPLOY_SECONDS = 3_600;

/** Creates or updates the CloudFormation stack after confirmation. A stack that was deployed another way is left as it is. */
export async function deploy(session: SetupSession, account: Account, packaged: SetupPackage): Promise<Deployment> {
  const found = await waitUntilStable(session, account);
  if (found && !isDeployedBySetup(found)) return keepForeignStack(session, found);
  // A rolled-back creation leaves an empty stack that can only be deleted.
  const current = found?.status === 'ROLLBACK_COMPLETE' ? undefined : found;
  if (current) checkUpdatable(session, current);
  const settings = current ? updatedSettings(session, settingsOf(current)) : await initialSettings(session, account.probes);
  const template = renderTemplate(packaged, { ...settings, stack: session.stack, codeBucket: account.bucket.name }, session.functionVariables);
  if (current?.outputs['TemplateHash'] === template.hash && isDeepStrictEqual(settings.parameters, current.parameters)) {
    session.reporter.note(`${session.stack} is up to date.`);
    return { action: 'none', installed: current };
  }
  if (!current) await checkSecretNamesFree(account, template);

  const action = current ? 'update' : 'create';
  const summary = summarize(template, session.needed.size);
  session.reporter.note(`\n${settingsText(session, account, settings, current)}\n\n${summaryText(summary)}\n`);
  await warnAboutConcurrency(session, account.probes, settings);
  if (!(await isConfirmed(session))) return { action, summary };

  const templateUrl = await upload(session, account, packaged, template);
  if (found && !current) {
    session.reporter.note('Deleting the empty stack of the failed deployment.');
    await account.deleteStack(session.stack);
    await waitUntilStable(session, account);
  }
  await account.startDeployment(action, session.stack, templateUrl, settings.parameters);
  return { action, summary, installed: await waitForSuccess(session, account) };
}

/** Only setup adds `TemplateHash`. A failed creation has no outputs, so its description decides. */
const isDeployedBySetup = ({ outputs, description }: StackDescription): boolean =>
  Object.keys(outputs).length > 0 ? Boolean(outputs['TemplateHash']) : description === setupDescription;

/** Replacing the template of a CDK app's stack would drop its adapters, its VPC and any other resources in it. */
function keepForeignStack(session: SetupSession, found: StackDescription): Deployment {
  requireOutputs(session.stack, found.outputs);
  const message = `${session.stack} was deployed with the CDK, so setup does not update it.`;
  if (!isDeepStrictEqual(updatedSettings(session, settingsOf(found)), settingsOf(found)))
    throw new LockkeeperError({ code: 'USAGE', message, hint: 'Change its settings with `npx cdk deploy`.' });
  session.reporter.note(message);
  return { action: 'none', installed: found };
}

function checkUpdatable({ stack, version }: SetupSession, { status, outputs }: StackDescription): void {
  if (!status.endsWith('_COMPLETE')) throw setupFailed(`${stack} is ${status}.`, 'Resolve this in the CloudFormation console, then run the command again.');
  const deployed = outputs['Version'] ?? '';
  const release = (text: string): string => text.replace(/[-+].*/, '');
  if (release(deployed).localeCompare(release(version), 'en', { numeric: true }) > 0)
    throw setupFailed(`${stack} runs version ${deployed} and cannot be downgraded to ${version}.`, `Install Lockkeeper ${deployed} or later.`);
}

async function checkSecretNamesFree(account: Account, { resources }: RenderedTemplate): Promise<void> {
  for (const { Properties } of resources.filter(({ Type }) => Type === 'AWS::SecretsManager::Secret')) {
    const name = String(Properties?.['Name']);
    if (await account.secretExists(name))
      throw setupFailed(
        `The secret ${name} belongs to another or an earlier installation.`,
        'Name that installation with --stack, or choose another --secrets-prefix.',
      );
  }
}

function settingsText({ stack, version }: SetupSession, account: Account, settings: Settings, current: StackDescription | undefined): string {
  const before: Readonly<Record<string, string | undefined>> = { ...current?.parameters, Version: current?.outputs['Version'] };
  const values = {
    Version: version,
    ...settings.parameters,
    GitHub: githubSiteUrl(settings.githubApiUrl),
    'Secrets prefix': settings.secretsPrefix,
    'Code bucket': account.bucket.name,
  };
  const rows = Object.entries(values).map(
    ([name, value]) => `  ${name.padEnd(20)}${value}${before[name] && before[name] !== value ? ` (was ${before[name]})` : ''}`,
  );
  return [`Setup will ${current ? 'update' : 'create'} the CloudFormation stack ${stack}:`, ...rows].join('\n');
}

async function isConfirmed({ input, prompt }: SetupSession): Promise<boolean> {
  if (input.dryRun) return false;
  if (input.yes) return true;
  if (prompt) return confirm(prompt, 'Deploy?');
  throw new LockkeeperError({ code: 'USAGE', message: 'Nothing was deployed, because there is no terminal to confirm on.', hint: 'Add --yes to deploy.' });
}

/** Returns the template's URL. */
async function upload(session: SetupSession, { bucket }: Account, packaged: SetupPackage, template: RenderedTemplate): Promise<string> {
  await bucket.ensureExists();
  const assets = Object.entries(packaged.assets);
  for (const [index, [key, entry]] of assets.entries()) {
    session.reporter.progress.show('Uploading code', `${index + 1} of ${assets.length}`);
    await bucket.upload(key, () => zipFunction(entry));
    stopIfInterrupted(session);
  }
  return bucket.upload(`${template.hash}.json`, () => template.body);
}

async function waitForSuccess(session: SetupSession, account: Account): Promise<StackDescription> {
  const stack = await waitUntilStable(session, account);
  if (stack && /^(CREATE|UPDATE)_COMPLETE$/.test(stack.status)) {
    session.reporter.note(`Deployed ${session.stack}.`);
    return stack;
  }
  const events = stack ? await account.events(session.stack) : [];
  const cause = events.find((event) => event.ResourceStatus?.endsWith('_FAILED') && !/cancell?ed/.test(event.ResourceStatusReason ?? ''));
  const reason = cause ? `${cause.LogicalResourceId}: ${cause.ResourceStatusReason}` : 'See its events in the CloudFormation console.';
  throw setupFailed(`The deployment of ${session.stack} failed (${stack?.status ?? 'deleted'}). ${reason}`, 'Fix the cause, then run the command again.');
}

/** Follows any running operation, including one that an interrupted setup started. Undefined if there is no stack. */
async function waitUntilStable(session: SetupSession, account: Account): Promise<StackDescription | undefined> {
  const { stack } = await waitFor(session, 'CloudFormation', MAX_DEPLOY_SECONDS, async () => {
    const stack = await account.probes.stack(session.stack);
    // REVIEW_IN_PROGRESS lasts until someone executes a change set.
    if (!stack?.status.endsWith('_IN_PROGRESS') || stack.status === 'REVIEW_IN_PROGRESS') return { stack };
    // The events are only for display, and a deleted stack has none.
    const done = (await account.events(session.stack).catch(() => [])).filter((event) => event.ResourceStatus?.endsWith('_COMPLETE'));
    session.reporter.progress.show(`${session.stack} is ${stack.status}`, `${done.length} resources done`);
    return undefined;
  });
  session.reporter.progress.clear();
  return stack?.status === 'DELETE_COMPLETE' ? undefined : stack;
}
