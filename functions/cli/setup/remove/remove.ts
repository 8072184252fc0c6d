import { say } from '../../../../shared/advice/sentences.ts';
import type { Step } from '../../../../shared/errors/advice.ts';
import { type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { cdkCommand, installationReader, isDeployedBySetup } from '../../backends/remote/remedies.ts';
import { confirm } from '../../output/prompt.ts';
import type { Account } from '../account/account.ts';
import { failureReason, waitUntilStable } from '../account/cloudformation-operation.ts';
import { type SetupSession, setupFailed, stopIfInterrupted } from '../session/session.ts';
import { codeUsers, type Survey, surveyInstallation } from './survey.ts';
import { dataLabel, section, surveyText } from './survey-text.ts';

/** The keys that setup uploads: templates and zip files, named by their hash. */
const codeKeys = /^[0-9a-f]{64}\.(zip|json)$/;

/** `setup --remove`. Nothing records its progress: each attempt asks AWS what is left, so it can be repeated. */
export async function removeInstallation(session: SetupSession, account: Account): Promise<CommandResult> {
  await waitUntilStable(session, account);
  const survey = await surveyInstallation(session, account);
  const head = { stack: session.installation, account: account.id, region: account.region, action: 'remove' };
  if (!survey || !(survey.cfnStack || ownsCode(survey) || ownsData(survey))) {
    const text = `Nothing is left to remove of an installation named ${session.installation} in this account and region.\n`;
    return { exit: 0, document: { ...head, action: 'none', deleted: [] }, text: () => text };
  }
  const { cfnStack, data, scopes, secrets } = survey;
  if (cfnStack && !isDeployedBySetup(cfnStack)) throw cdkInstallationError(session, survey, cfnStack);
  session.reporter.note(`\n${surveyText(survey, account.bucket.name).trimEnd()}\n`);
  const found = { ...head, scopes, data: data.map(dataLabel), secrets };
  const consent = await askForConsent(session, survey);
  if (!consent)
    return { exit: 0, document: { ...found, deleted: [], dryRun: true }, text: () => 'Nothing was changed.\n' };

  const deleted = await deleteAll(session, account, survey, consent.data);
  const code = `code bucket ${account.bucket.name}`;
  const left = [...found.data, ...secrets.map((name) => `your secret ${name}`), ...(survey.hasCode ? [code] : [])];
  const kept = left.filter((label) => !deleted.includes(label));
  const next = [
    ...(cfnStack ? ['Delete the GitHub App and the Slack app in their settings.\n'] : []),
    ...(ownsData(survey) && !consent.data
      ? [`${say(installationReader(session.installation), deleteDataStep)}\n`]
      : []),
  ];
  const summary = () => `${`${section('Deleted:', deleted)}${section('Kept:', kept)}${next.join('')}`.trimEnd()}\n`;
  return { exit: 0, document: { ...found, deleted, kept }, text: summary };
}

const ownsCode = ({ hasCode, codeUsedBy }: Survey): boolean => hasCode && codeUsedBy.length === 0;
const ownsData = ({ data, dataUsedBy }: Survey): boolean => data.length > 0 && dataUsedBy === undefined;

const deleteDataStep: Step = {
  verb: 'setup',
  flags: { remove: true, 'delete-data': true },
  to: 'delete the data within 90 days',
};

/** A CDK app's CloudFormation stack can hold other resources, and the app's next deployment would create it again. */
function cdkInstallationError(
  session: SetupSession,
  survey: Survey,
  cfnStack: NonNullable<Survey['cfnStack']>,
): LockkeeperError {
  session.reporter.note(`\n${surveyText({ ...survey, cfnStack: undefined }, '').trimEnd()}\n`);
  return usageError(
    `${session.installation} was deployed with the CDK, so setup does not delete its CloudFormation stack.`,
    cdkCommand(session.installation, cfnStack, 'destroy'),
    say(installationReader(session.installation), {
      verb: 'setup',
      flags: { remove: true },
      when: 'Then',
      how: 'for its data',
    }),
  );
}

/** Asks both questions before anything is deleted. `--yes` alone never deletes data. */
async function askForConsent(session: SetupSession, survey: Survey): Promise<{ readonly data: boolean } | undefined> {
  const { input, prompt, installation, reporter } = session;
  if (input.dryRun) return undefined;
  if (input.yes) return { data: ownsData(survey) && input.deleteData === true };
  if (!prompt) {
    const hint = 'Add --yes to remove the installation, and also --delete-data to delete its data permanently.';
    throw usageError('Nothing was removed, because there is no terminal to confirm on.', hint);
  }
  if ((survey.cfnStack || ownsCode(survey)) && !(await confirm(prompt, `Remove ${installation}?`))) return undefined;
  if (!ownsData(survey)) return { data: false };
  const typed = await prompt(`Type ${installation} to delete its data permanently, or press Enter to keep it: `);
  if (typed !== installation && typed !== '') reporter.note('That is not the name, so the data is kept.');
  return { data: typed === installation };
}

/**
 * The CloudFormation stack goes first, so that nothing writes to the data. The keys go last, because the rest is
 * unreadable without them.
 */
async function deleteAll(
  session: SetupSession,
  account: Account,
  survey: Survey,
  withData: boolean,
): Promise<string[]> {
  const deleted: string[] = [];
  if (survey.cfnStack) {
    await account.deleteStack(survey.cfnStack.id);
    const left = await waitUntilStable(session, account);
    if (left)
      throw setupFailed(
        `${session.installation} was not deleted (${left.status}). ${failureReason(await account.events(session.installation))}`,
      );
    deleted.push(`CloudFormation stack ${session.installation}`);
  }
  for (const resource of withData ? survey.data : []) {
    stopIfInterrupted(session);
    session.reporter.progress.show(`Deleting ${dataLabel(resource)}`);
    await account.data.delete(resource);
    deleted.push(dataLabel(resource));
  }
  // Another installation may have been created since the survey.
  const isCodeUnused = ownsCode(survey) && codeUsers(await account.cfnStacks.live()).length === 0;
  if (isCodeUnused && (await account.data.deleteBucket(account.bucket.name, codeKeys)))
    deleted.push(`code bucket ${account.bucket.name}`);
  return deleted;
}
