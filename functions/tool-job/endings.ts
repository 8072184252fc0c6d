export type Ending = 'timed-out' | 'stopped';

export interface Endings {
  /** Aborts with an {@link AbortReason}. */
  readonly signal: AbortSignal;
  end(why: Ending): void;
  /** Removes the timers and signal handlers so that the process can exit. */
  close(): void;
}

export interface WatchedFor {
  readonly timeoutMs: number;
  readonly isCancelled: () => Promise<boolean>;
  /** Interval between polls for a cancellation request. */
  readonly everyMs: number;
}

/** Aborts on timeout, a cancellation request in the mailbox, SIGTERM or SIGINT. A failed poll is ignored, because it must not interrupt an apply. */
export function watchForEnd({ timeoutMs, isCancelled, everyMs }: WatchedFor): Endings {
  const ending = new AbortController();
  const end = (why: Ending): void => ending.abort(why);
  const onSignal = (): void => end('stopped');
  const limit = setTimeout(() => end('timed-out'), timeoutMs);
  let asking = false;
  const look = setInterval(() => {
    if (asking) return;
    asking = true;
    isCancelled()
      .then((cancelled) => (cancelled ? end('stopped') : undefined))
      .catch(() => undefined)
      .finally(() => {
        asking = false;
      });
  }, everyMs);
  process.on('SIGTERM', onSignal).on('SIGINT', onSignal);
  return {
    signal: ending.signal,
    end,
    close() {
      clearTimeout(limit);
      clearInterval(look);
      process.off('SIGTERM', onSignal).off('SIGINT', onSignal);
    },
  };
}
