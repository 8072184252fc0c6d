/** Signing in to an installation's console. */
import type { SignedOutReason } from '../../model/hosted.ts';

/** Whether the page belongs to one repository. An installation's first page belongs to none. */
export const isInRepository = location.pathname !== '/';

const currentPage = (): string => `${location.pathname.slice(1)}${location.hash}`;

/** @param choose lets the user pick another GitHub account. */
export const signInLink = (to: string = currentPage(), choose = false): string =>
  `/auth/sign-in?${new URLSearchParams({ to, ...(choose && { choose: '1' }) })}`;

export const signedOutLink = (why: SignedOutReason): string =>
  `/#/signed-out?${new URLSearchParams({ why, to: currentPage() })}`;

const retryAfterMs = 30_000;

/** Goes to GitHub, unless this tab has just come from there: a browser that drops the cookie would go round forever. */
export function signInOnce(): boolean {
  if (Date.now() - Number(sessionStorage.getItem('signing in')) < retryAfterMs) return false;
  sessionStorage.setItem('signing in', String(Date.now()));
  location.replace(signInLink());
  return true;
}

export const markSignedIn = (): void => sessionStorage.removeItem('signing in');
