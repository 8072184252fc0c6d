import type { VNode } from 'preact';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';
import type { SessionView } from '../../model/views.ts';
import { post } from '../lib/api.ts';
import { Announce } from '../lib/session.ts';
import { signedOutLink } from '../lib/sign-in.ts';

const pages = [
  { path: '', title: 'Overview', key: 'o' },
  { path: 'history', title: 'History', key: 'h' },
  { path: 'runs', title: 'Runs', key: 'r' },
  { path: 'approvals', title: 'Approvals', key: 'a' },
  { path: 'drift', title: 'Drift', key: 'd' },
  { path: 'receipts', title: 'Receipts', key: 'e' },
];

type TopBarProps = { page: string; session: SessionView | undefined; onSkip: () => void };

export function TopBar({ page, session, onSkip }: TopBarProps): VNode {
  const { user, target, repository } = session ?? {};
  const hasPages = session !== undefined && (!user || repository !== undefined);
  useLayoutEffect(() => (hasPages ? listenForShortcuts() : undefined), [hasPages]);
  return (
    <header class="top-bar">
      <button type="button" class="skip" onClick={onSkip}>
        Skip to content
      </button>
      <a class="brand" href={user ? '/' : '#/'}>
        <img src="/icon.svg" alt="" width="26" height="26" />
        Lockkeeper
      </a>
      <nav aria-label="Pages">
        {hasPages &&
          pages.map(({ path, title, key }) => (
            <a
              key={path}
              href={`#/${path}`}
              aria-current={path === page ? 'page' : undefined}
              title={`Shortcut: g, then ${key}`}
            >
              {title}
            </a>
          ))}
      </nav>
      {target && <span class="tag">{user ? (repository ?? target) : target}</span>}
      <ThemePicker />
      {user && <SignOut login={user.login} />}
    </header>
  );
}

function SignOut({ login }: { login: string }): VNode {
  const announce = useContext(Announce);
  async function signOut(): Promise<void> {
    const { problem } = await post('sign-out', {});
    if (problem && !problem.signIn)
      return announce({ text: `You are still signed in. ${problem.message}`, tone: 'bad' });
    // A change of the fragment alone would keep the page's data.
    history.replaceState(null, '', signedOutLink('signed-out'));
    location.reload();
  }
  return (
    <button type="button" onClick={signOut}>
      Sign out {login}
    </button>
  );
}

function ThemePicker(): VNode {
  const [theme, setTheme] = useState(localStorage.getItem('theme') ?? 'system');
  useLayoutEffect(() => {
    document.documentElement.dataset['theme'] = theme;
    localStorage.setItem('theme', theme);
  }, [theme]);
  return (
    <select aria-label="Theme" value={theme} onChange={(event) => setTheme(event.currentTarget.value)}>
      <option value="system">System theme</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  );
}

function listenForShortcuts(): () => void {
  let previous = '';
  function onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey || (event.target as Element).closest('input, select, dialog'))
      return;
    const page = previous === 'g' && pages.find(({ key }) => key === event.key);
    previous = event.key;
    if (page) location.hash = `#/${page.path}`;
    if (event.key !== '/') return;
    event.preventDefault();
    document.querySelector<HTMLElement>('[type=search]')?.focus();
  }
  addEventListener('keydown', onKey);
  return () => removeEventListener('keydown', onKey);
}
