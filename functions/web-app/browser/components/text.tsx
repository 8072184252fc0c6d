import type { VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { Badge, ScopeView } from '../../model/views.ts';
import { Session } from '../lib/session.ts';

export const short = (id: string): string => id.slice(0, 12);
export const count = (n: number, noun: string): string => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;
export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
export const placeText = ({ plan, environment, title }: ScopeView): string =>
  [...(plan === 'main' ? [] : [plan]), environment, title].join(' · ');

export const Status = ({ badge }: { badge: Badge }): VNode => (
  <span class={`badge ${badge.tone}`} title={badge.meaning}>
    {badge.text}
  </span>
);
export const Commit = ({ sha }: { sha: string }): VNode => <code title={sha}>{sha.slice(0, 7)}</code>;
export const RunLink = ({ run }: { run: string }): VNode => (
  <a href={`#/runs/${run}`}>
    <code>{short(run)}</code>
  </a>
);
export const PlanLink = ({ digest }: { digest: string }): VNode => (
  <a href={`#/approvals/${digest}`}>
    <code>{short(digest)}</code>
  </a>
);

/** A paragraph with the parts between backticks set as code. Nothing else is interpreted. */
export const Prose = ({ text, class: name }: { text: string; class?: string }): VNode => (
  <p class={name}>{text.split(/`([^`]+)`/).map((part, at) => (at % 2 ? <code key={at}>{part}</code> : part))}</p>
);

const units = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;
const relative = new Intl.RelativeTimeFormat('en');
const absolute = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

export const Timestamp = ({ at }: { at: string }): VNode => <time dateTime={at}>{absolute.format(new Date(at))}</time>;

export function Age({ at }: { at: string }): VNode {
  const ms = Date.parse(at) - Date.now() - useContext(Session).clockOffset;
  const unit = units.find(([, size]) => Math.abs(ms) >= size);
  return (
    <time dateTime={at} title={absolute.format(new Date(at))}>
      {unit ? relative.format(Math.round(ms / unit[1]), unit[0]) : 'just now'}
    </time>
  );
}

export const ExternalLinks = ({ links }: { links: readonly string[] }): VNode => (
  <>
    {links.length === 0 && '–'}
    {links.map((link) => (
      <a key={link} class="external" href={link} target="_blank" rel="noreferrer">
        {link.replace(/^https:\/\/|\/$/g, '')}
      </a>
    ))}
  </>
);
