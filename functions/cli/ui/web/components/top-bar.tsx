import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

const pages = [
  { path: '', title: 'Overview', key: 'o' },
  { path: 'history', title: 'History', key: 'h' },
  { path: 'runs', title: 'Runs', key: 'r' },
  { path: 'approvals', title: 'Approvals', key: 'a' },
  { path: 'drift', title: 'Drift', key: 'd' },
  { path: 'receipts', title: 'Receipts', key: 'e' },
];

type TopBarProps = { page: string; target: string | undefined; onSkip: () => void };

export function TopBar({ page, target, onSkip }: TopBarProps): VNode {
  useLayoutEffect(listenForShortcuts, []);
  return (
    <header class="top-bar">
      <button type="button" class="skip" onClick={onSkip}>
        Skip to content
      </button>
      <a class="brand" href="#/">
        <img src="/icon.svg" alt="" width="26" height="26" />
        Lockkeeper
      </a>
      <nav aria-label="Pages">
        {pages.map(({ path, title, key }) => (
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
      {target && <span class="tag">{target}</span>}
      <ThemePicker />
    </header>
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
