import { randomUUID } from 'node:crypto';

export type Answer = { readonly output: unknown } | { readonly error: string; readonly cause: string };

/** Tracks tasks that are waiting for a callback. */
export interface TaskTokens {
  fresh(): string;
  /** The callback runs once, on the first completion. */
  wait(token: string, answered: (answer: Answer) => void): void;
  /** Returns false if no task is waiting for the token. */
  complete(token: string, answer: Answer): boolean;
  forget(token: string): void;
}

const prefix = 'local-task-';

/** Whether a text could be a token of this process or of an earlier one. */
export const isTaskToken = (text: string): boolean => text.startsWith(prefix);

export function createTaskTokens(): TaskTokens {
  const waiting = new Map<string, (answer: Answer) => void>();
  return {
    fresh: () => prefix + randomUUID(),
    wait: (token, answered) => void waiting.set(token, answered),
    complete(token, answer) {
      const answered = waiting.get(token);
      waiting.delete(token);
      answered?.(answer);
      return answered !== undefined;
    },
    forget: (token) => void waiting.delete(token),
  };
}
