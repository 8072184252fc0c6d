/** For calls other than HTTP requests to a provider, which follow shared/http/retry.ts. */
export interface Attempts {
  /** The most calls, including the first. */
  readonly attempts: number;
  /** Waits after the given attempt, which counts from 1. */
  readonly pause: (attempt: number) => Promise<unknown>;
}

/** Calls `send` until `isFinal` accepts its result or no attempt is left, and returns the last result. */
export async function repeatUntil<T>(
  send: () => Promise<T>,
  isFinal: (result: T) => boolean,
  { attempts, pause }: Attempts,
): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    const result = await send();
    if (isFinal(result) || attempt === attempts) return result;
    await pause(attempt);
  }
}

/** Calls `send` again after an error that `isTransient` accepts. @throws the last error. */
export async function retry<T>(
  send: () => Promise<T>,
  { attempts, pause }: Attempts,
  isTransient: (error: unknown) => boolean = () => true,
): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await send();
    } catch (error) {
      if (!isTransient(error) || attempt === attempts) throw error;
      await pause(attempt);
    }
  }
}
