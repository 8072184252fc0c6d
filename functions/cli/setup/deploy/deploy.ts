import { isDeepStrictEqual } from 'node:util';
import type { StackEvent } from '@aws-sdk/client-cloudformation';
import type { SetupPackage, SetupPackages } from '../../../../infra/constructs/settings.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { githubSiteUrl } from '../../../../shared/platform/github/client/urls.ts';
import { isBefore } from '../../../../shared/runtime/version.ts';
import { type CfnStack, requireOutputs } from '../../backends/remote/outputs.ts';
import { isDeployedBySetup, remediesFor } from '../../backends/remote/remedies.ts';
import { memoryCapOf } from '../../doctor/installation/memory.ts';
import { confirm } from '../../output/prompt.ts';
import type { Account } from '../account/account.ts';
import { failureReason, waitUntilStable } from '../account/cloudformation-operation.ts';
import { type SetupSession, setupFailed, stopIfInterrupted } from '../session/session.ts';
import { removeFailedCreation } from './failed-creation.ts';
import { capAdvice, possibleCapText, refusedMemory, withinCap } from './memory-cap.ts';
import { type RenderedTemplate, renderTemplate, secretNamesOf, zipFunction } from './package.ts';
import {
  initialSettings,
  type Settings,
  settingsOf,
  updatedSettings,
  warnAboutLimits,
  warnAboutMemory,
} from './settings.ts';
import { consoleChangeText, type Summary, summarize, summaryText } from './summary.ts';

export interface Deployment {
  readonly action: 'create' | 'update' | 'none';
  readonly summary?: Summary;
  /** Absent if the deployment was only previewed. */
  readonly installed?: CfnStack;
}

/** Creates or updates the CloudFormation stack after confirmation. A stack that was deployed another way is left as it is. */
export async function deploy(session: SetupSession, account: Account, packages: SetupPackages): Promise<Deployment> {
  const found = await waitUntilStable(session, account);
  if (found && !isDeployedBySetup(found)) return keepCdkInstallation(session, found);
  // A rolled-back creation leaves an empty CloudFormation stack that can only be deleted.
  const current = found?.status === 'ROLLBACK_COMPLETE' ? undefined : found;
  if (current) checkUpdatable(session, current);
  const failed = found && !current ? await account.events(session.installation).catch(() => []) : undefined;
  const settings = current
    ? updatedSettings(session, settingsOf(current))
    : await settingsAfter(session, account, failed);
  const packaged = settings.hasConsole ? packages.withConsole : packages;
  const values = { ...settings, installation: session.installation, codeBucket: account.bucket.name };
  const template = renderTemplate(packaged, values, session.functionVariables);
  if (
    current?.outputs['TemplateHash'] === template.hash &&
    isDeepStrictEqual(settings.parameters, current.parameters)
  ) {
    await restoreCode(session, account, packaged);
    if (session.input.revertDrift) return revertDrift(session, account, current);
    session.reporter.note(`${session.installation} is up to date.`);
    return { action: 'none', installed: current };
  }
  if (!current) await checkSecretNamesFree(account, template);

  const action = current ? 'update' : 'create';
  const summary = summarize(template, session.needed.size);
  session.reporter.note(`\n${settingsText(session, account, settings, current)}\n\n${summaryText(summary)}\n`);
  if (settings.hasConsole !== (current !== undefined && settingsOf(current).hasConsole))
    session.reporter.note(consoleChangeText(settings.hasConsole));
  const possibleCap = !current && possibleCapText(settings);
  if (possibleCap) session.reporter.note(possibleCap);
  await warnAboutLimits(session, account.probes, settings);
  if (!(await isConfirmed(session))) return { action, summary };

  await uploadCode(session, account, Object.entries(packaged.assets));
  const templateUrl = await account.bucket.upload(`${template.hash}.json`, () => template.body);
  if (failed) await removeFailedCreation(session, account, failed, template);
  if (!current) return { action, summary, installed: await create(session, account, template, templateUrl, settings) };
  await account.startDeployment('update', session.installation, templateUrl, settings.parameters);
  const installed = await waitForSuccess(session, account);
  if (session.input.revertDrift) await revertDrift(session, account, installed);
  return { action, summary, installed };
}

/** A new installation's settings, within the memory cap that an earlier attempt met. The flag overrides that cap, which may have been lifted. */
async function settingsAfter(
  session: SetupSession,
  account: Account,
  failed: readonly StackEvent[] = [],
): Promise<Settings> {
  const settings = await initialSettings(session, account.probes);
  return (!session.input.maxFunctionMemory && withinCap(settings, refusedMemory(failed))) || settings;
}

/** Starts again with smaller functions if Lambda refuses their memory. An update never does: it would shrink a working installation. */
async function create(
  session: SetupSession,
  account: Account,
  template: RenderedTemplate,
  templateUrl: string,
  settings: Settings,
): Promise<CfnStack> {
  await account.startDeployment('create', session.installation, templateUrl, settings.parameters);
  const cfnStack = await waitUntilStable(session, account);
  const events = cfnStack?.status === 'ROLLBACK_COMPLETE' ? await account.events(session.installation) : [];
  const cap = refusedMemory(events);
  const smaller = withinCap(settings, cap);
  if (!smaller) return requireSuccess(session, account, cfnStack);
  session.reporter.note(`Lambda refused functions above ${cap} MB. Deploying again with smaller ones.`);
  warnAboutMemory(session, smaller);
  await removeFailedCreation(session, account, events, template);
  return create(session, account, template, templateUrl, smaller);
}

/** CodeBuild downloads its code for every build, and CloudFormation needs the functions' code to roll an update back. */
async function restoreCode(session: SetupSession, account: Account, { assets }: SetupPackage): Promise<void> {
  const present = await Promise.all(Object.keys(assets).map((key) => account.bucket.has(key)));
  const missing = Object.entries(assets).filter((_, index) => !present[index]);
  if (missing.length === 0) return;
  const found = `The bucket ${account.bucket.name} lacks the code of ${missing.map(([, entry]) => entry).join(', ')}.`;
  session.reporter.note(`${found} ${session.input.dryRun ? 'Setup would upload' : 'Uploading'} it again.`);
  if (!session.input.dryRun) await uploadCode(session, account, missing);
}

/** Restores resources that were edited or deleted outside CloudFormation. */
async function revertDrift(session: SetupSession, account: Account, current: CfnStack): Promise<Deployment> {
  session.reporter.progress.show(`Comparing ${session.installation} with its resources`);
  const parameters = Object.keys(current.parameters);
  const { changes, execute, discard } = await account.planDriftRepair(session.installation, parameters);
  session.reporter.progress.clear();
  const rows = changes.map((change) => `\n  ${change}`).join('');
  session.reporter.note(
    rows
      ? `CloudFormation will undo these edits to ${session.installation}:${rows}`
      : `CloudFormation found no drift in ${session.installation}.`,
  );
  let isAccepted = false;
  try {
    isAccepted = changes.length > 0 && (await isConfirmed(session));
  } finally {
    if (!isAccepted) await discard();
  }
  if (!isAccepted) return changes.length === 0 ? { action: 'none', installed: current } : { action: 'update' };
  await execute();
  return { action: 'update', installed: await waitForSuccess(session, account) };
}

/**
 * Replacing the template of a CDK app's CloudFormation stack would drop its adapters, its VPC and any other resources
 * in it.
 */
function keepCdkInstallation(session: SetupSession, found: CfnStack): Deployment {
  requireOutputs(session.installation, found.outputs);
  const message = `${session.installation} was deployed with the CDK, so setup does not update it.`;
  const remedies = remediesFor(session.installation, found);
  const { repositories, controlConcurrency, lineConcurrency, maxFunctionMemory, revertDrift } = session.input;
  if (revertDrift) throw usageError(message, ...remedies.revertDrift);
  const wanted = updatedSettings(session, settingsOf(found));
  if (!isDeepStrictEqual(wanted, settingsOf(found))) {
    const { ControlConcurrency: control, LineConcurrency: lines } = wanted.parameters;
    const hints = [
      ...(repositories === undefined ? [] : remedies.allow(repositories)),
      ...(session.input.console === undefined ? [] : remedies.setConsole(wanted.hasConsole)),
      ...(controlConcurrency || lineConcurrency
        ? remedies.setConcurrency(Number(control ?? 10), Number(lines ?? 50))
        : []),
      ...(maxFunctionMemory ? remedies.setMemory(memoryCapOf(wanted.parameters)) : []),
    ];
    throw usageError(
      message,
      ...hints,
      hints.length === 0 && 'Set the prop `githubUrl` in a CDK app. See docs/guides/deploy.md#deploy-with-the-cdk.',
    );
  }
  session.reporter.note(message);
  return { action: 'none', installed: found };
}

function checkUpdatable({ installation, version }: SetupSession, { status, outputs }: CfnStack): void {
  if (!status.endsWith('_COMPLETE'))
    throw setupFailed(
      `${installation} is ${status}.`,
      'Resolve this in the CloudFormation console, then run the command again.',
    );
  const deployed = outputs['Version'] ?? '';
  const release = (text: string): string => text.replace(/[-+].*/, '');
  if (isBefore(release(version), release(deployed)))
    throw setupFailed(
      `${installation} runs version ${deployed} and cannot be downgraded to ${version}.`,
      `Install Lockkeeper ${deployed} or later.`,
    );
}

async function checkSecretNamesFree(account: Account, template: RenderedTemplate): Promise<void> {
  for (const name of secretNamesOf(template)) {
    if (await account.secretExists(name))
      throw setupFailed(
        `The secret ${name} belongs to another or an earlier installation.`,
        'Name that installation with --installation, or choose another --secrets-prefix.',
        { verb: 'setup', flags: { remove: true }, when: 'If it had this name and was removed', to: 'delete its data' },
      );
  }
}

const consoleText = ({ hasConsole }: Settings): string => (hasConsole ? 'on' : 'off');

function settingsText(
  { installation, version }: SetupSession,
  account: Account,
  settings: Settings,
  current: CfnStack | undefined,
): string {
  const before: Readonly<Record<string, string | undefined>> = {
    ...current?.parameters,
    Version: current?.outputs['Version'],
    Console: current && consoleText(settingsOf(current)),
  };
  const values = {
    Version: version,
    ...settings.parameters,
    GitHub: githubSiteUrl(settings.githubApiUrl),
    Console: consoleText(settings),
    'Secrets prefix': settings.secretsPrefix,
    'Code bucket': account.bucket.name,
  };
  const rows = Object.entries(values).map(
    ([name, value]) =>
      `  ${name.padEnd(20)}${value}${before[name] && before[name] !== value ? ` (was ${before[name]})` : ''}`,
  );
  return [`Setup will ${current ? 'update' : 'create'} the CloudFormation stack ${installation}:`, ...rows].join('\n');
}

async function isConfirmed({ input, prompt }: SetupSession): Promise<boolean> {
  if (input.dryRun) return false;
  if (input.yes) return true;
  if (prompt) return confirm(prompt, 'Deploy?');
  throw usageError('Nothing was deployed, because there is no terminal to confirm on.', 'Add --yes to deploy.');
}

async function uploadCode(
  session: SetupSession,
  { bucket }: Account,
  assets: readonly (readonly [key: string, entry: string])[],
): Promise<void> {
  await bucket.ensureExists();
  for (const [index, [key, entry]] of assets.entries()) {
    session.reporter.progress.show('Uploading code', `${index + 1} of ${assets.length}`);
    await bucket.upload(key, () => zipFunction(entry));
    stopIfInterrupted(session);
  }
  session.reporter.progress.clear();
}

const waitForSuccess = async (session: SetupSession, account: Account): Promise<CfnStack> =>
  requireSuccess(session, account, await waitUntilStable(session, account));

async function requireSuccess(
  session: SetupSession,
  account: Account,
  cfnStack: CfnStack | undefined,
): Promise<CfnStack> {
  if (cfnStack && /^(CREATE|UPDATE)_COMPLETE$/.test(cfnStack.status)) {
    session.reporter.note(`Deployed ${session.installation}.`);
    return cfnStack;
  }
  const events = cfnStack ? await account.events(session.installation) : [];
  const message = `The deployment of ${session.installation} failed (${cfnStack?.status ?? 'deleted'}). ${failureReason(events)}`;
  const cap = refusedMemory(events);
  throw setupFailed(message, ...(cap ? capAdvice(session, cap) : ['Fix the cause, then run the command again.']));
}
