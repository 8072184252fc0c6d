import { CfnParameter, Stack, type StackProps } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { addInstallation, type InstallationProps } from './constructs/installation.ts';
import {
  allowListRoom,
  checkSetting,
  defaultInstallation,
  defaultSecretsPrefix,
  repositoriesPattern,
} from './constructs/settings.ts';
import { awsTiming } from './constructs/timing.ts';

export interface LockkeeperStackProps extends StackProps, Omit<InstallationProps, 'repositories'> {
  /** Default for the `Repositories` allow-list parameter. If omitted, no repository is allowed. */
  readonly repositories?: string;
}

/** The CloudFormation stack of one installation, with the allow-list as a parameter. */
export class LockkeeperStack extends Stack {
  constructor(scope: Construct, id: string, props: LockkeeperStackProps) {
    super(scope, id, props);
    addInstallation(this, { ...props, repositories: allowList(this, props) });
  }
}

/** Webhooks from unlisted repositories are rejected, so an empty list allows none. */
function allowList(stack: Stack, { repositories = '', console: hasConsole = false }: LockkeeperStackProps): string {
  // The `aws setup` command renames the CloudFormation stack and its secrets, so this is the room under any name.
  const maxLength = allowListRoom('', '', hasConsole);
  const parameter = new CfnParameter(stack, 'Repositories', {
    type: 'String',
    default: repositories,
    description:
      'Comma-separated repositories that may use this installation: owner/name, owner/*, a numeric id, or * for all. Empty allows none.',
    allowedPattern: `^$|${repositoriesPattern}`,
    maxLength,
    constraintDescription: `owner/name, owner/*, a numeric id or *, comma-separated, in up to ${maxLength} characters`,
  });
  return parameter.valueAsString;
}

/** Options set with `-c name=value`. CDK does not save them, so pass them to every deploy and destroy. */
export interface DeployOptions {
  /** CloudFormation stack name. */
  readonly installation: string;
  readonly secretsPrefix: string;
  readonly console: boolean;
}

/** @throws Error for a name that CloudFormation or Secrets Manager would reject. */
export function readDeployOptions(scope: Construct): DeployOptions {
  const option = (name: 'installation' | 'secretsPrefix', key: string, byDefault: string): string =>
    checkSetting(name, scope.node.tryGetContext(key) ?? byDefault, `-c ${key}`);
  return {
    installation: option('installation', 'stack', defaultInstallation),
    secretsPrefix: option('secretsPrefix', 'secretsPrefix', defaultSecretsPrefix),
    console: checkSetting('console', String(scope.node.tryGetContext('console') ?? false), '-c console') === 'true',
  };
}

/** Creates the production CloudFormation stack, with function code from `dist/functions`. */
export function deployableStack(scope: Construct): LockkeeperStack {
  const { installation, ...options } = readDeployOptions(scope);
  return new LockkeeperStack(scope, installation, {
    timing: awsTiming,
    code: 'bundle',
    ...options,
    description: 'Lockkeeper: release control plane',
  });
}
