import { randomBytes } from 'node:crypto';
import type { SQSEvent } from 'aws-lambda';
import type { FunctionSpec } from './context.ts';

/** Lambda's refusal when the account's concurrency is used up. */
export class TooManyRequestsException extends Error {
  override readonly name = 'TooManyRequestsException';
}

/** Lambda's refusal to continue a recursive loop. */
class RecursiveInvocationException extends Error {
  override readonly name = 'RecursiveInvocationException';
}

/** https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html */
const MAX_HOPS = 16;

/**
 * The trace header of an invocation. Its `Lineage` counts, for each function, the earlier invocations in this chain of SQS messages.
 *
 * @throws RecursiveInvocationException instead of a function's 17th invocation, unless it has `RecursiveLoop: Allow`.
 */
export function nextTraceHeader({ id, allowsRecursion }: FunctionSpec, event: unknown): string {
  const received = (event as Partial<SQSEvent> | null | undefined)?.Records?.[0]?.attributes?.AWSTraceHeader ?? '';
  const root =
    /Root=([^;]+)/.exec(received)?.[1] ?? `1-${randomBytes(4).toString('hex')}-${randomBytes(12).toString('hex')}`;
  const lineage = new Map([...received.matchAll(/(\w+):(\d+)/g)].map(([, name, count]) => [name, Number(count)]));
  const earlier = (lineage.get(id) ?? -1) + 1;
  if (earlier >= MAX_HOPS && !allowsRecursion)
    throw new RecursiveInvocationException(`${id} was invoked ${MAX_HOPS} times in one chain of messages`);
  return `Root=${root};Sampled=0;Lineage=${[...lineage.set(id, earlier)].map((entry) => entry.join(':')).join('|')}`;
}
