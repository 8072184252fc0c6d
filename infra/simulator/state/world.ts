import { isoTime } from '../../../shared/time/timestamps.ts';
import type { ClerkState } from '../clerk/state.ts';
import type { CloudflareState } from '../cloudflare/state.ts';
import type { GitHubState } from '../github/state.ts';
import type { LaunchDarklyState } from '../launchdarkly/state.ts';
import type { NeonState } from '../neon/state.ts';
import type { NetlifyState } from '../netlify/state.ts';
import type { PlanetScaleState } from '../planetscale/state.ts';
import type { RestState } from '../rest/state.ts';
import type { SlackState } from '../slack/state.ts';
import type { SupabaseState } from '../supabase/state.ts';
import type { VercelState } from '../vercel/state.ts';
import type { Provider } from '../wire/rule.ts';
import type { Source } from './ids.ts';

/** All simulator state, as plain JSON. */
export interface SimState {
  readonly format: 1;
  readonly source: Source;
  readonly neon: NeonState;
  readonly vercel: VercelState;
  readonly clerk: ClerkState;
  readonly netlify: NetlifyState;
  readonly cloudflare: CloudflareState;
  readonly launchdarkly: LaunchDarklyState;
  readonly supabase: SupabaseState;
  readonly planetscale: PlanetScaleState;
  readonly github: GitHubState;
  readonly rest: RestState;
  readonly slack: SlackState;
}

/** The state, time and base URLs available to routes and edits. */
export interface SimContext {
  readonly world: SimState;
  /** Now, in milliseconds since the epoch. Does not move within a request. */
  readonly now: number;
  /** Returns a strictly increasing timestamp, no earlier than `now`. */
  moment(): number;
  /** Base URL of each provider, without a slash at the end. */
  readonly urls: Readonly<Record<Provider, string>>;
}

export function scene(world: SimState, now: number, urls: SimContext['urls']): SimContext {
  return {
    world,
    now,
    urls,
    moment: () => {
      world.source.moment = Math.max(now, world.source.moment + 1);
      return world.source.moment;
    },
  };
}

/** An instant as providers write it: `2026-01-31T12:00:00Z`, or with milliseconds where there are some. */
export function iso(moment: number): string {
  return isoTime(moment).replace('.000Z', 'Z');
}
