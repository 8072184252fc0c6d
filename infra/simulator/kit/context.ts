import { isoTime } from '../../../shared/time/timestamps.ts';
import type { Source } from './ids.ts';

/** A commit that was pushed to the simulated GitHub. */
export interface Push {
  readonly repositoryId: number;
  readonly branch: string;
  readonly sha: string;
}

/** What a provider's routes and edits work with. */
export interface SimContext<State> {
  /** The provider's own state, as plain JSON. */
  readonly state: State;
  readonly source: Source;
  /** Now, in milliseconds since the epoch. Does not move within a request. */
  readonly now: number;
  /** The provider's base URL, without a slash at the end. */
  readonly url: string;
  /** Returns a strictly increasing timestamp, no earlier than `now`. */
  moment(): number;
  /** Reports a push to every provider that builds commits. */
  announce(push: Push): void;
}

/** An instant as providers write it: `2026-01-31T12:00:00Z`, or with milliseconds where there are some. */
export function iso(moment: number): string {
  return isoTime(moment).replace('.000Z', 'Z');
}
