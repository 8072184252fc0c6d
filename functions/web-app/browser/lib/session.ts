import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { HostedActions } from '../../model/hosted.ts';
import type { Actions, Badge, SessionView } from '../../model/views.ts';
import { post, reloadQueries } from './api.ts';

/** `clockOffset` is how far the server's clock is ahead of the browser's, as in the demo or through a tunnel. */
export const Session = createContext<Omit<SessionView, 'now'> & { readonly clockOffset: number }>({
  target: '',
  isLocal: true,
  flags: '',
  clockOffset: 0,
});

/** Shows a message that stays when the user changes pages. */
export const Announce = createContext<(message: Badge) => void>(() => undefined);

type Announced = Omit<Actions & HostedActions, 'open-drift' | 'sign-out'>;

type Act = <Name extends keyof Announced>(
  progress: string,
  name: Name,
  params: Record<string, string>,
  reason?: string,
) => Promise<Announced[Name] | undefined>;

/** Sends an action, announces its progress and its result, and refreshes the page. */
export function useAct(): Act {
  const announce = useContext(Announce);
  return async (progress, name, params, reason = '') => {
    announce({ text: progress, tone: 'info' });
    const { data, problem } = await post(name, params, new Blob([reason], { type: 'text/plain' }));
    const hint = problem?.signIn ? 'Nothing was recorded. Sign in and try again.' : (problem?.hint ?? '');
    announce(data ?? { text: `${problem?.message} ${hint}`, tone: 'bad' });
    reloadQueries();
    return data;
  };
}
