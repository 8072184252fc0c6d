/** The public CDK API, published as `lockkeeper/cdk`. */
import { CfnOutput, Stack, type StackProps } from 'aws-cdk-lib';
import type { Table } from 'aws-cdk-lib/aws-dynamodb';
import type { Connections } from 'aws-cdk-lib/aws-ec2';
import type { EventBus } from 'aws-cdk-lib/aws-events';
import type { Bucket } from 'aws-cdk-lib/aws-s3';
import type { Topic } from 'aws-cdk-lib/aws-sns';
import { Construct } from 'constructs';
import { githubApiUrl } from '../../shared/platform/github/client/urls.ts';
import { addInstallation } from '../constructs/installation.ts';
import { checkAllowListFits, checkMemoryCap, checkSetting, defaultSecretsPrefix } from '../constructs/settings.ts';
import { awsTiming } from '../constructs/timing.ts';
import { prepareFunctions } from './function-code.ts';
import { placeToolJobs, separateJobsOf, type ToolJobNetwork } from './tool-job-network.ts';

export type { ToolJobNetwork };

export interface LockkeeperProps {
  /** Who may use the installation: `owner/name`, `owner/*`, a numeric repository id, or `*` for all. */
  readonly repositories: readonly string[];
  /** Path of a TypeScript or JavaScript module that exports `adapters`, an array of your own ops. Requires esbuild. */
  readonly adapters?: string;
  /** Runs the jobs of stacks and commands in a VPC. */
  readonly toolJobs?: ToolJobNetwork;
  /** Serves the web console, where users sign in with GitHub. Afterwards, the `aws setup` command connects it to the App. */
  readonly console?: boolean;
  /** The most memory that a function gets, in MB, for an account that refuses 2,048. At least 512. */
  readonly maxFunctionMemory?: number;
  /** GitHub Enterprise URL, such as `https://github.example.com`. Defaults to github.com. */
  readonly githubUrl?: string;
  /** Prefix of secret names; defaults to `lockkeeper`. Changing it later replaces the encryption keys. */
  readonly secretsPrefix?: string;
}

/** One installation. A CloudFormation stack can hold only one, because the CLI finds it by the stack's outputs. */
export class Lockkeeper extends Construct {
  readonly table: Table;
  readonly bucket: Bucket;
  readonly eventBus: EventBus;
  readonly alarmTopic: Topic;
  /** The principal that the plan and apply roles of tool jobs must trust. */
  readonly lineWorkerRoleArn: string;
  /** The `plan_role` of AWS lines must trust this role too. */
  readonly runControllerRoleArn: string;
  /** The address of the web console, if `console` is set. */
  readonly consoleUrl: string | undefined;
  /** The default security groups of tool jobs, if `toolJobs` is set. */
  readonly toolJobConnections: Connections | undefined;

  /** @throws Error if a prop is invalid or the adapters cannot be loaded. */
  constructor(scope: Construct, id: string, props: LockkeeperProps) {
    super(scope, id);
    // Not the default of a parameter: `cdk deploy` keeps a parameter's previous value, so a removed repository would stay allowed.
    const repositories = checkSetting('repositories', [props.repositories].flat().join(','));
    const secretsPrefix = checkSetting('secretsPrefix', props.secretsPrefix ?? defaultSecretsPrefix);
    const hasConsole = checkSetting('console', String(props.console ?? false)) === 'true';
    checkAllowListFits(repositories, Stack.of(this).stackName, secretsPrefix, hasConsole);
    const { table, bucket, bus, alarms, functions, tools, consoleUrl } = addInstallation(this, {
      repositories,
      timing: awsTiming,
      secretsPrefix,
      ...(props.githubUrl === undefined ? {} : { githubApiUrl: githubApiUrl(props.githubUrl) }),
      console: hasConsole,
      ...(props.maxFunctionMemory !== undefined && {
        maxFunctionMemory: checkMemoryCap(props.maxFunctionMemory, 'maxFunctionMemory'),
      }),
      separateJobs: separateJobsOf(props.toolJobs),
      code: { directory: prepareFunctions(this, props.adapters) },
    });
    new CfnOutput(Stack.of(this), 'AllowedRepositories', { value: repositories });
    this.table = table.table;
    this.bucket = bucket.bucket;
    this.eventBus = bus.bus;
    this.alarmTopic = alarms.topic;
    this.lineWorkerRoleArn = functions.lineWorkerRoleArn;
    this.runControllerRoleArn = functions.runControllerRoleArn;
    this.consoleUrl = consoleUrl;
    this.toolJobConnections = props.toolJobs && placeToolJobs(tools, props.toolJobs);
  }
}

/**
 * A CloudFormation stack with the same logical ids as the `aws setup` command and `npx cdk deploy`, so it can take over an
 * installation of the same name.
 */
export class LockkeeperStack extends Stack {
  readonly lockkeeper: Lockkeeper;

  constructor(scope: Construct, id: string, props: LockkeeperProps & StackProps) {
    super(scope, id, { description: 'Lockkeeper: release control plane', ...props });
    // The CDK leaves the id `Default` out of logical ids.
    this.lockkeeper = new Lockkeeper(this, 'Default', props);
  }
}
