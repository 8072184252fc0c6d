/** Neon answers a write before the operations that it starts have finished. */

import { LockkeeperError } from '../../errors/error.ts';
import type { Applied } from '../../model/op/resource.ts';
import type { NeonCall } from './provider.ts';
import { listOperations } from './requests.ts';
import type { BranchRecord } from './responses.ts';

export type Waiting = Extract<Applied, { done: false }>;

export const waiting = (why: string): Waiting => ({ done: false, seconds: 2, why });

const unknownOutcome: ReadonlySet<string> = new Set(['PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT', 'PROVIDER_RESPONSE']);

/** Leaves it to the next attempt to see whether a write arrived. @throws the error if the write certainly failed. */
export function waitIfUnconfirmed(write: string, error: unknown): Waiting {
  if (!(error instanceof LockkeeperError) || !unknownOutcome.has(error.code)) throw error;
  return { ...waiting(`The ${write} is unconfirmed (${error.message.replace(/\.$/, '')})`), seconds: 10 };
}

/** A failed operation counts until Neon retries it or starts a newer one on the branch. */
export async function unfinishedOperation(call: NeonCall, branch: BranchRecord): Promise<Waiting | undefined> {
  const operations = (await listOperations(call)).filter((one) => one.branch_id === branch.id);
  const found = operations.find(
    ({ status }, at) =>
      ['scheduling', 'running', 'cancelling'].includes(status) || (at === 0 && ['failed', 'error'].includes(status)),
  );
  return found && waiting(`Operation ${found.action} of Neon branch ${branch.name} has the status ${found.status}`);
}
