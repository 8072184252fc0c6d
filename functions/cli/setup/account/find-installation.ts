import {
  type CloudFormationClient,
  paginateDescribeStackEvents,
  paginateDescribeStacks,
  paginateListStackResources,
  paginateListStacks,
} from '@aws-sdk/client-cloudformation';
import { setupDescription } from '../../../../infra/constructs/settings.ts';
import { allPages } from '../../../../shared/async/all-pages.ts';
import type { CfnStack } from '../../backends/remote/outputs.ts';
import { toCfnStack } from '../../doctor/installation/aws-probes.ts';

/**
 * A resource that CloudFormation retains when it deletes the installation. A key's id is its ARN, which no
 * later secret of that name has.
 */
export interface DataResource {
  readonly kind: 'table' | 'bucket' | 'key';
  readonly id: string;
}

export interface FoundCfnStack {
  /** The CloudFormation stack's ARN. Unlike its name, it cannot come to mean another stack. */
  readonly id: string;
  readonly name: string;
  readonly description: string;
}

export interface CfnStacks {
  /** Every CloudFormation stack in the account and region that is not deleted. */
  live(): Promise<(CfnStack & FoundCfnStack)[]>;
  /** The CloudFormation stack of this name that was deleted last. CloudFormation remembers it for 90 days. */
  lastDeleted(name: string): Promise<FoundCfnStack | undefined>;
  /**
   * The data resources that the CloudFormation stack had, or undefined if it is not an installation. Some may no longer
   * exist.
   */
  dataOf(cfnStack: FoundCfnStack, isDeleted: boolean): Promise<DataResource[] | undefined>;
}

type PhysicalIds = Map<string, string>;

export const cloudFormationStacks = (client: CloudFormationClient): CfnStacks => ({
  async live() {
    const pages = await allPages(paginateDescribeStacks({ client }, {}));
    const cfnStacks = pages
      .flatMap(({ Stacks = [] }) => Stacks)
      .filter(({ StackStatus }) => StackStatus !== 'DELETE_COMPLETE');
    return cfnStacks.map((cfnStack) => ({
      ...toCfnStack(cfnStack),
      id: String(cfnStack.StackId),
      name: String(cfnStack.StackName),
    }));
  },
  async lastDeleted(name) {
    const pages = await allPages(paginateListStacks({ client }, { StackStatusFilter: ['DELETE_COMPLETE'] }));
    const named = pages
      .flatMap(({ StackSummaries = [] }) => StackSummaries)
      .filter(({ StackName }) => StackName === name);
    const [last] = named.sort((a, b) => Number(b.CreationTime) - Number(a.CreationTime));
    if (!last) return undefined;
    const [{ Stacks: [cfnStack] = [] } = {}] = await allPages(
      paginateDescribeStacks({ client }, { StackName: last.StackId }),
    );
    return { id: String(last.StackId), name, description: cfnStack?.Description ?? '' };
  },
  dataOf: async (cfnStack, isDeleted) =>
    dataResources(await (isDeleted ? retainedResources : currentResources)(client, cfnStack.id), cfnStack),
});

async function currentResources(client: CloudFormationClient, StackName: string): Promise<PhysicalIds> {
  const pages = await allPages(paginateListStackResources({ client }, { StackName }));
  const resources = pages.flatMap(({ StackResourceSummaries = [] }) => StackResourceSummaries);
  // After a failed creation, an id can name someone else's resource that was in the way.
  const own = resources.filter(
    ({ ResourceStatus }) => ResourceStatus !== 'CREATE_FAILED' && ResourceStatus !== 'DELETE_COMPLETE',
  );
  return new Map(
    own.map(({ LogicalResourceId, PhysicalResourceId }) => [String(LogicalResourceId), PhysicalResourceId ?? '']),
  );
}

/** Events come newest first. An older one can name a resource that an update replaced. */
async function retainedResources(client: CloudFormationClient, StackName: string): Promise<PhysicalIds> {
  const pages = await allPages(paginateDescribeStackEvents({ client }, { StackName }));
  const skipped = pages
    .flatMap(({ StackEvents = [] }) => StackEvents)
    .filter(({ ResourceStatus }) => ResourceStatus === 'DELETE_SKIPPED');
  return new Map(
    skipped
      .toReversed()
      .map(({ LogicalResourceId, PhysicalResourceId }) => [String(LogicalResourceId), PhysicalResourceId ?? '']),
  );
}

const dataPaths = {
  StateTable: 'table',
  ObjectsBucket: 'bucket',
  SecretsFingerprintKey: 'key',
  SecretsSealingKey: 'key',
} as const;

/**
 * A logical id is the construct path and a hash. A CDK app's CloudFormation stack can hold other tables, so the sealing
 * key's path tells which are ours.
 */
function dataResources(ids: PhysicalIds, { description }: FoundCfnStack): DataResource[] | undefined {
  const byPath = new Map([...ids].map(([logical, id]) => [logical.slice(0, -8), id]));
  const keyPath = [...byPath.keys()].find((path) => path.endsWith('SecretsSealingKey'));
  // A failed creation may not have reached the key.
  if (keyPath === undefined && description !== setupDescription) return undefined;
  const scope = keyPath?.replace(/SecretsSealingKey$/, '') ?? '';
  return Object.entries(dataPaths).flatMap(([path, kind]) => {
    const id = byPath.get(scope + path);
    return id ? [{ kind, id }] : [];
  });
}
