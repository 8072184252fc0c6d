import { randomUUID } from 'node:crypto';

export type TaskResult = { readonly output: unknown } | { readonly error: string; readonly cause: string };

/** Tracks tasks that are waiting for a callback. */
export interface TaskTokens {
  fresh(): string;
  /** The callback runs once, on the first completion. */
  wait(token: string, onResult: (result: TaskResult) => void): void;
  /** Returns false if no task is waiting for the token. */
  complete(token: string, result: TaskResult): boolean;
  forget(token: string): void;
}

const prefix = 'local-task-';

/** Whether a text could be a token of this process or of an earlier one. */
export const isTaskToken = (text: string): boolean => text.startsWith(prefix);

export function createTaskTokens(): TaskTokens {
  const waiting = new Map<string, (result: TaskResult) => void>();
  return {
    fresh: () => prefix + randomUUID(),
    wait: (token, onResult) => void waiting.set(token, onResult),
    complete(token, result) {
      const onResult = waiting.get(token);
      waiting.delete(token);
      onResult?.(result);
      return onResult !== undefined;
    },
    forget: (token) => void waiting.delete(token),
  };
}
