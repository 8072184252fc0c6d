/**
 * The Step Functions state machine that waits for approvals and replanning (P7).
 * @throws LockkeeperError STORE_UNREACHABLE, in which case the request may still have succeeded.
 */
export interface StateMachine {
  /** Starts an execution with a unique name of up to 80 letters, digits, `-` and `_`. Returns `exists` if the name was already used. */
  start(name: string, input: Readonly<Record<string, unknown>>): Promise<'started' | 'exists'>;
  /** Completes a task token. Returns `gone` if the task has already completed or ended; the caller should then reread the item. */
  succeed(token: string, output: Readonly<Record<string, unknown>>): Promise<'done' | 'gone'>;
}
