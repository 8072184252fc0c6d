type AbortReason = 'timed-out' | 'stopped';

export interface Cancellation {
  /** Aborts with an {@link AbortReason}. */
  readonly signal: AbortSignal;
  end(reason: AbortReason): void;
  /** Removes the timers and signal handlers so that the process can exit. */
  close(): void;
}

export interface CancellationOptions {
  readonly timeoutMs: number;
  readonly isCancelled: () => Promise<boolean>;
  /** Interval between polls for a cancellation request. */
  readonly everyMs: number;
}

/** Aborts on timeout, a cancellation request in the mailbox, SIGTERM or SIGINT. A failed poll is ignored, because it must not interrupt an apply. */
export function watchCancellation({ timeoutMs, isCancelled, everyMs }: CancellationOptions): Cancellation {
  const controller = new AbortController();
  const end = (reason: AbortReason): void => controller.abort(reason);
  const onSignal = (): void => end('stopped');
  const limit = setTimeout(() => end('timed-out'), timeoutMs);
  let polling = false;
  const poll = setInterval(() => {
    if (polling) return;
    polling = true;
    isCancelled()
      .then((cancelled) => (cancelled ? end('stopped') : undefined))
      .catch(() => undefined)
      .finally(() => {
        polling = false;
      });
  }, everyMs);
  process.on('SIGTERM', onSignal).on('SIGINT', onSignal);
  return {
    signal: controller.signal,
    end,
    close() {
      clearTimeout(limit);
      clearInterval(poll);
      process.off('SIGTERM', onSignal).off('SIGINT', onSignal);
    },
  };
}
