import { randomUUID } from 'node:crypto';
import type { Context } from 'aws-lambda';

/** The settings needed to run a function from the template. */
export interface FunctionSpec {
  /** Logical id. */
  readonly id: string;
  /** Name of its entry point under `functions/`. */
  readonly entry: string;
  readonly name: string;
  readonly arn: string;
  readonly timeoutMs: number;
  readonly memoryMb: number;
  /** `RecursiveLoop: Allow`. */
  readonly allowsRecursion?: boolean;
  readonly variables: Readonly<Record<string, string>>;
}

/** The serializable part of a Lambda context, which can be sent to a child process. */
export interface InvocationFacts {
  readonly requestId: string;
  /** `_X_AMZN_TRACE_ID`, which the AWS SDK forwards with every request. */
  readonly traceHeader?: string;
  /** Milliseconds since the epoch. */
  readonly deadline: number;
  readonly name: string;
  readonly arn: string;
  readonly memoryMb: number;
}

export function factsOf(spec: FunctionSpec, now: number): InvocationFacts {
  return {
    requestId: randomUUID(),
    deadline: now + spec.timeoutMs,
    name: spec.name,
    arn: spec.arn,
    memoryMb: spec.memoryMb,
  };
}

/** The second argument of a handler. */
export function contextOf(facts: InvocationFacts): Context {
  const nothing = (): void => undefined;
  return {
    callbackWaitsForEmptyEventLoop: true,
    functionName: facts.name,
    functionVersion: '$LATEST',
    invokedFunctionArn: facts.arn,
    memoryLimitInMB: String(facts.memoryMb),
    awsRequestId: facts.requestId,
    logGroupName: `/aws/lambda/${facts.name}`,
    logStreamName: 'local',
    getRemainingTimeInMillis: () => Math.max(0, facts.deadline - Date.now()),
    done: nothing,
    fail: nothing,
    succeed: nothing,
  };
}

export class FunctionTimedOut extends Error {
  override readonly name = 'FunctionTimedOut';
  /** Resolves when the invocation's code has stopped. */
  readonly ended: Promise<unknown>;

  constructor(spec: Pick<FunctionSpec, 'name' | 'timeoutMs'>, ended: Promise<unknown>) {
    super(`${spec.name} timed out after ${spec.timeoutMs / 1000} seconds`);
    this.ended = ended;
  }
}
