import type { IndexName } from '../ports/table.ts';

/** Key attributes of the two sparse indexes. An item is indexed only if it has both. Shared by the CloudFormation template and both table implementations. */
export const indexes: Readonly<Record<IndexName, { readonly partition: string; readonly sort: string }>> = {
  due: { partition: 'status', sort: 'since' },
  repo: { partition: 'repo', sort: 'order' },
};
