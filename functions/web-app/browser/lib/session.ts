import { createContext } from 'preact';
import type { Badge, SessionView } from '../../model/views.ts';

/** `clockOffset` is how far the server's clock is ahead of the browser's, as in the demo or through a tunnel. */
export const Session = createContext<Omit<SessionView, 'now'> & { readonly clockOffset: number }>({
  target: '',
  isLocal: true,
  flags: '',
  clockOffset: 0,
});

/** Shows a message that stays when the user changes pages. */
export const Announce = createContext<(message: Badge) => void>(() => undefined);
