import type { Step } from '../../../../shared/errors/advice.ts';
import type { CfnStack } from '../../backends/remote/outputs.ts';
import { isDeployedBySetup, type Remedies, remediesFor } from '../../backends/remote/remedies.ts';
import { type Finding, failure, passed, warning } from '../report.ts';

export const neededOutputs = [
  'Version',
  'WebhookUrl',
  'TableName',
  'BucketName',
  'ControlQueueUrl',
  'LinesQueueUrl',
  'ControlDeadLetterQueueUrl',
  'LinesDeadLetterQueueUrl',
  'WebhookSecretName',
  'GithubAppSecretName',
  'SlackInteractionsUrl',
  'SlackSecretName',
  'ScheduleName',
  'EventBusName',
  'StateMachineArn',
  'AlarmTopicArn',
  'CodeHash',
  'ToolPlanProjectName',
  'ToolApplyProjectName',
  'LineWorkerRoleArn',
] as const;

/** The CLI's version and, if they are built, the hash of its Lambda bundles. */
export interface CliVersion {
  readonly version: string;
  readonly code?: string | undefined;
}

/** Checks the CloudFormation stack's status, outputs, version and allow-list. */
export function cfnStackFindings(name: string, cfnStack: CfnStack | undefined, own: CliVersion): Finding[] {
  if (!cfnStack) {
    const setup: Step = { verb: 'setup', to: 'create it', note: 'See docs/guides/deploy.md.' };
    return [
      failure(
        'stack',
        `CloudFormation stack ${name} was not found in this account and region`,
        'Check AWS_PROFILE and AWS_REGION.',
        setup,
      ),
    ];
  }
  const remedies = remediesFor(name, cfnStack);
  // Another application's CloudFormation stack must not be deployed over.
  const deploy =
    isDeployedBySetup(cfnStack) || cfnStack.outputs['ControlQueueUrl']
      ? remedies.deploy
      : ['Check --installation, or deploy it again with the tool that made it.'];
  const missing = neededOutputs.filter((output) => !cfnStack.outputs[output]);
  const fixCause = ['Read its events in the CloudFormation console, and fix the cause.', ...deploy];
  if (!/^(CREATE|UPDATE|UPDATE_ROLLBACK|IMPORT)_COMPLETE$/.test(cfnStack.status)) {
    const remedy = cfnStack.status.endsWith('_IN_PROGRESS')
      ? ['Wait for the CloudFormation operation to finish.']
      : fixCause;
    return [failure('stack', `${name} is ${cfnStack.status}`, ...remedy)];
  }
  if (missing.length > 0) {
    const says = `${name} is missing the outputs ${missing.join(', ')}: it is not a Lockkeeper installation, or is an older version`;
    return [failure('stack', says, ...deploy)];
  }
  return [
    // The status stays until the next update, although the installation works as it did before.
    cfnStack.status === 'UPDATE_ROLLBACK_COMPLETE'
      ? warning('stack', `${name} is ${cfnStack.status}: its last update failed and was undone`, ...fixCause)
      : passed('stack', `${name} is ${cfnStack.status}`),
    versionFinding(cfnStack.outputs, own, remedies),
    listFinding(cfnStack.parameters['Repositories'] ?? '', remedies),
  ];
}

function versionFinding(outputs: Readonly<Record<string, string>>, own: CliVersion, { deploy }: Remedies): Finding {
  const [deployed, code] = [String(outputs['Version']), outputs['CodeHash']];
  if (deployed !== own.version) {
    const remedy = [...deploy, `Or use CLI version ${deployed}.`];
    return failure('version', `the installation is version ${deployed}, but this CLI is ${own.version}`, ...remedy);
  }
  if (own.code === undefined)
    return warning(
      'version',
      `${deployed}, code ${code}; no local build to compare with`,
      'Run `npm run build` first.',
    );
  if (code === own.code) return passed('version', `${deployed}, code ${code}, matching the local build`);
  const says = `${deployed}, but the deployed code is ${code} and the local build is ${own.code}`;
  return warning('version', says, ...deploy, 'Ignore this if you deployed from another checkout.');
}

/** With an empty allow-list, an installation looks healthy but refuses every repository. */
function listFinding(list: string, remedies: Remedies): Finding {
  if (entriesOf(list).length > 0) return passed('Repositories', list);
  const remedy = [...remedies.allow('acme/storefront'), 'Use your own repositories.'];
  return failure('Repositories', 'the allow-list is empty: every webhook is refused with 403', ...remedy);
}

/** Entries of the allow-list, trimmed. */
export const entriesOf = (list: string): string[] =>
  list
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
