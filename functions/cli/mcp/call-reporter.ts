import { maskUrlPasswords } from '../../../shared/redact/url-passwords.ts';
import type { Context, Reporter } from '../model/context.ts';

export type SendProgress = (update: { readonly progress: number; readonly message: string }) => void;

export interface CallReporter extends Reporter {
  /** Stops the notifications and returns the latest notes, masked. */
  end(): readonly string[];
}

/** Clients may extend a request's timeout on progress, and a single step can take minutes. */
const heartbeatMs = 10_000;
const keptNotes = 20;

/** Turns one call's progress into notifications. Notes also go to stderr, because a cancelled call has no result to carry them. */
export function createCallReporter(
  { reporter, redactor }: Pick<Context, 'reporter' | 'redactor'>,
  send: SendProgress,
): CallReporter {
  const mask = (text: string): string => maskUrlPasswords(redactor.mask(text));
  let notes: string[] = [];
  let current = 'Starting';
  // The protocol requires an increasing number. Line counts restart in each phase, so they go in the message.
  let progress = 0;
  let ended = false;
  const notify = (): void => send({ progress: ++progress, message: mask(current) });
  const heartbeat = setInterval(notify, heartbeatMs);
  return {
    note(text) {
      reporter.note(text);
      notes = [...notes, text].slice(-keptNotes);
    },
    progress: {
      show(step, detail) {
        const text = detail === undefined ? step : `${step}: ${detail}`;
        if (ended || text === current) return;
        current = text;
        notify();
      },
      clear: () => undefined,
    },
    end() {
      ended = true;
      clearInterval(heartbeat);
      return notes.map(mask);
    },
  };
}
