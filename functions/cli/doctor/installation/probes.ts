import type { GetAccountAuthorizationDetailsResponse } from '@aws-sdk/client-iam';
import type { MachineSize } from '../../../../shared/platform/aws/build-quotas.ts';
import type { GithubApp } from '../../../../shared/platform/github/client/app.ts';
import type { AppClient } from '../../../../shared/platform/github/client/app-client.ts';
import type { AppKey } from '../../../../shared/platform/github/client/as-app.ts';
import type { Resolution } from '../../../../shared/secrets/source.ts';
import type { CfnStack } from '../../backends/remote/outputs.ts';

interface QueueDepth {
  readonly visible: number;
  readonly inFlight: number;
}

/** The requests that `doctor` makes: to AWS as the caller, to GitHub as the App, and to the HTTP routes anonymously. An error becomes a finding. */
export interface Probes {
  cfnStack(name: string): Promise<CfnStack | undefined>;
  /** `ENABLED` or `DISABLED`, or undefined if the schedule does not exist. */
  scheduleState(name: string): Promise<string | undefined>;
  secret(id: string): Promise<Resolution>;
  depth(queueUrl: string): Promise<QueueDepth>;
  /** The state of the queue's event source mapping, such as `Enabled`, or undefined if it has none. */
  mappingState(queueUrl: string): Promise<string | undefined>;
  /** Counts confirmed subscriptions. */
  subscriptions(topicArn: string): Promise<number>;
  /** The account's Lambda concurrency quota. */
  concurrency(): Promise<number>;
  /** CodeBuild builds that the account may run at once. */
  buildQuota(size?: MachineSize): Promise<number>;
  /** Returns the names of those CodeBuild projects that exist. */
  projects(names: readonly string[]): Promise<readonly string[]>;
  /** The `s3://` locations of those projects' sources that do not exist. */
  missingSources(projects: readonly string[]): Promise<readonly string[]>;
  /** Names of the secrets that begin with a prefix. Never a value. */
  secretNames(prefix: string): Promise<readonly string[]>;
  /** The account's users, groups, roles and customer managed policies, page by page. */
  iamDetails(): Promise<readonly GetAccountAuthorizationDetailsResponse[]>;
  /** Posts an unsigned `ping` and returns the HTTP status. */
  ping(webhookUrl: string): Promise<number>;
  /** The HTTP status of an anonymous GET. */
  pageStatus(url: string): Promise<number>;
  /** Whether GitHub knows this client id and client secret. */
  acceptsClient(client: AppClient, apiUrl?: string): Promise<boolean>;
  app(key: AppKey, apiUrl?: string): GithubApp;
  /** The workspace that a bot token belongs to. */
  slackTeam(botToken: string): Promise<string>;
}
