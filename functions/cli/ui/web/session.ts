import { createContext } from 'preact';
import type { Badge, SessionView } from '../views.ts';

export const Session = createContext<SessionView>({ target: '', isLocal: true, flags: '' });

/** Shows a message that stays when the user changes pages. */
export const Announce = createContext<(message: Badge) => void>(() => undefined);
