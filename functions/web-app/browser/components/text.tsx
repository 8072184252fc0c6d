import type { ComponentChildren, VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { Badge, ReleaseName, ScopeView } from '../../model/views.ts';
import { Session } from '../lib/session.ts';

export const short = (id: string): string => id.slice(0, 12);
export const count = (n: number, noun: string): string => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;
export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
export const placeText = ({ plan, environment, title }: ScopeView): string =>
  [...(plan === 'main' ? [] : [plan]), environment, title].join(' · ');

const kindPhrases: Readonly<Record<string, string>> = {
  apply: 'Release to',
  release: 'Release to',
  rollback: 'Rollback of',
  repair: 'Drift repair in',
};

/** For example `Release to production`, or `Destroy in preview · Pull request #7`. */
export function purposeText({ kind, plan, environment, scope, title }: ScopeView & { kind: string }): string {
  const place = [`${environment}${plan === 'main' ? '' : ` (plan ${plan})`}`, ...(title === 'main' ? [] : [title])];
  const phrase = scope === 'main' && Object.hasOwn(kindPhrases, kind) ? kindPhrases[kind] : `${capitalize(kind)} in`;
  return `${phrase} ${place.join(' · ')}`;
}

export const Status = ({ badge }: { badge: Badge }): VNode => (
  <span class={`badge ${badge.tone}`} title={badge.meaning}>
    {badge.text}
  </span>
);
export const Badges = ({ badges }: { badges: readonly Badge[] }): VNode => (
  <span class="inline">
    {badges.map((badge) => (
      <Status key={badge.text} badge={badge} />
    ))}
  </span>
);

/** A link to the code host, or only its text if the address is unknown. */
export const HostLink = ({ url, children }: { url: string | undefined; children: ComponentChildren }): VNode =>
  url ? (
    <a href={url} target="_blank" rel="noreferrer">
      {children}
    </a>
  ) : (
    <span>{children}</span>
  );

export const Commit = ({ commit, url }: Pick<ReleaseName, 'commit' | 'url'>): VNode => (
  <HostLink url={url}>
    <code title={commit}>{commit.slice(0, 7)}</code>
  </HostLink>
);

export const subjectOf = ({ subject, commit }: ReleaseName): string => subject ?? `Commit ${commit.slice(0, 7)}`;

/** A rollback's commit is the one that it returns to. */
export const titleOf = (release: ReleaseName, isRollback: boolean): string =>
  isRollback ? `Back to “${subjectOf(release)}”` : subjectOf(release);

/** Who wrote a release and where it came from, as the items of a `.meta` row. */
export const Source = ({ release }: { release: ReleaseName }): VNode => (
  <>
    {release.author && <span>by {release.author}</span>}
    {release.pullRequest && (
      <HostLink url={release.pullRequest.url}>Pull request #{release.pullRequest.number}</HostLink>
    )}
    <Commit {...release} />
    {release.isEdited && <span class="badge warn">with uncommitted edits</span>}
  </>
);

/** `children` are further items of the row below the subject. */
export const Release = ({
  release,
  isRollback = false,
  children,
}: {
  release: ReleaseName;
  isRollback?: boolean;
  children?: ComponentChildren;
}): VNode => (
  <div class="release">
    <strong>{titleOf(release, isRollback)}</strong>
    <div class="meta">
      <Source release={release} />
      {children}
    </div>
  </div>
);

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

/** In UTC, like the times in Lockkeeper's sentences, so that a page has one time zone. */
const absolute = (at: string): string => `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

export const Timestamp = ({ at }: { at: string }): VNode => <time dateTime={at}>{absolute(at)}</time>;

export function Age({ at }: { at: string }): VNode {
  const ms = Date.parse(at) - Date.now() - useContext(Session).clockOffset;
  const unit = units.find(([, size]) => Math.abs(ms) >= size);
  return (
    <time dateTime={at} title={absolute(at)}>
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
