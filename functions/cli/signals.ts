import { interruptedExit } from '../queries/interrupted.ts';
import type { Console } from './output/console.ts';

/** One Ctrl-C can arrive twice, from the terminal and from the launcher. Signals this close together count as one. */
const duplicateSignalMs = 250;

/** Returns a signal that the first SIGINT, SIGTERM or SIGHUP aborts, for a clean shutdown. A second one exits immediately. */
export function onInterrupt(console: Pick<Console, 'note'>, exit: (code: number) => void = process.exit): AbortSignal {
  const controller = new AbortController();
  let first: number | undefined;
  const interrupt = () => {
    if (first !== undefined && Date.now() - first < duplicateSignalMs) return;
    if (first !== undefined) return exit(interruptedExit);
    first = Date.now();
    console.note('Stopping. Press Ctrl-C again to exit immediately.');
    controller.abort();
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, interrupt);
  return controller.signal;
}
