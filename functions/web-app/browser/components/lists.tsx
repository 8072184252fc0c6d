import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Badge } from '../../model/views.ts';
import { useParam } from '../lib/router.ts';

interface ListProps<T> {
  readonly items: readonly T[];
  readonly size?: number;
  readonly children: (items: readonly T[]) => ComponentChildren;
}

/** Renders the start of a long list, and says how much is left. */
export function Paged<T>({ items, size = 50, children }: ListProps<T>): VNode {
  const [limit, setLimit] = useState(size);
  return (
    <>
      {children(items.slice(0, limit))}
      {items.length > limit && (
        <div class="more">
          <span class="muted">
            Showing {limit} of {items.length.toLocaleString('en')}
          </span>
          {items.length > limit + 100 && (
            <button type="button" onClick={() => setLimit(limit + 100)}>
              Show more
            </button>
          )}
          <button type="button" onClick={() => setLimit(Number.POSITIVE_INFINITY)}>
            Show all
          </button>
        </div>
      )}
    </>
  );
}

interface FilterProps<T> extends ListProps<T> {
  readonly noun: string;
  /** Says what the filter searches. */
  readonly hint?: string;
  /** Absent if the server has already applied the text filter. */
  readonly textOf?: (item: T) => string;
  readonly badgesOf?: (item: T) => readonly Badge[];
}

/** A paged list with a text filter and one toggle per status. Both are kept in the address, so a page has at most one. */
export function Filtered<T>({ items, noun, hint, textOf, badgesOf = () => [], ...list }: FilterProps<T>): VNode {
  const [search, setSearch] = useParam('q');
  const [wanted, setStatus] = useParam('status');
  const groups = Map.groupBy(items.flatMap(badgesOf), ({ text }) => text);
  const status = groups.has(wanted) ? wanted : '';
  const matches = items.filter(
    (item) =>
      (textOf?.(item).toLowerCase().includes(search.trim().toLowerCase()) ?? true) &&
      (!status || badgesOf(item).some(({ text }) => text === status)),
  );
  return (
    <>
      <div class="filters">
        <input
          type="search"
          aria-label={hint ?? `Filter ${noun}`}
          placeholder={hint ?? `Filter ${noun}`}
          title="Shortcut: /"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
        {[...groups].map(([text, badges]) => (
          <button
            key={text}
            type="button"
            class={`badge ${badges[0]?.tone}`}
            aria-pressed={text === status}
            onClick={() => setStatus(text === status ? '' : text)}
          >
            {badges.length.toLocaleString('en')} {text}
          </button>
        ))}
        <span class="muted" aria-live="polite">
          {matches.length < items.length && `${items.length - matches.length} hidden by the filter`}
        </span>
      </div>
      {matches.length === 0 ? <p class="empty">No {noun} match</p> : <Paged {...list} items={matches} />}
    </>
  );
}
