import {
  type CloudFormationClient,
  paginateDescribeStackEvents,
  paginateDescribeStacks,
  paginateListStackResources,
  paginateListStacks,
} from '@aws-sdk/client-cloudformation';
import { setupDescription } from '../../../../infra/constructs/settings.ts';
import type { StackDescription } from '../../backends/remote/outputs.ts';
import { describedStack } from '../../doctor/aws-probes.ts';

/** A resource that CloudFormation retains when it deletes the stack. A key's id is its ARN, which no later secret of that name has. */
export interface DataResource {
  readonly kind: 'table' | 'bucket' | 'key';
  readonly id: string;
}

export interface FoundStack {
  /** The stack's ARN. Unlike its name, it cannot come to mean another stack. */
  readonly id: string;
  readonly name: string;
  readonly description: string;
}

export interface Stacks {
  /** Every stack in the account and region that is not deleted. */
  live(): Promise<(StackDescription & FoundStack)[]>;
  /** The stack of this name that was deleted last. CloudFormation remembers it for 90 days. */
  lastDeleted(name: string): Promise<FoundStack | undefined>;
  /** The data resources that the stack had, or undefined if it is not an installation. Some may no longer exist. */
  dataOf(stack: FoundStack, isDeleted: boolean): Promise<DataResource[] | undefined>;
}

type PhysicalIds = Map<string, string>;

async function allPages<T>(paginator: AsyncIterable<T>): Promise<T[]> {
  const pages: T[] = [];
  for await (const page of paginator) pages.push(page);
  return pages;
}

export const cloudFormationStacks = (client: CloudFormationClient): Stacks => ({
  async live() {
    const pages = await allPages(paginateDescribeStacks({ client }, {}));
    const stacks = pages
      .flatMap(({ Stacks = [] }) => Stacks)
      .filter(({ StackStatus }) => StackStatus !== 'DELETE_COMPLETE');
    return stacks.map((stack) => ({
      ...describedStack(stack),
      id: String(stack.StackId),
      name: String(stack.StackName),
    }));
  },
  async lastDeleted(name) {
    const pages = await allPages(paginateListStacks({ client }, { StackStatusFilter: ['DELETE_COMPLETE'] }));
    const named = pages
      .flatMap(({ StackSummaries = [] }) => StackSummaries)
      .filter(({ StackName }) => StackName === name);
    const [last] = named.sort((a, b) => Number(b.CreationTime) - Number(a.CreationTime));
    if (!last) return undefined;
    const [{ Stacks: [stack] = [] } = {}] = await allPages(
      paginateDescribeStacks({ client }, { StackName: last.StackId }),
    );
    return { id: String(last.StackId), name, description: stack?.Description ?? '' };
  },
  dataOf: async (stack, isDeleted) =>
    dataResources(await (isDeleted ? retainedResources : currentResources)(client, stack.id), stack),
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

/** A logical id is the construct path and a hash. A CDK app's stack can hold other tables, so the sealing key's path tells which are ours. */
function dataResources(ids: PhysicalIds, { description }: FoundStack): DataResource[] | undefined {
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
