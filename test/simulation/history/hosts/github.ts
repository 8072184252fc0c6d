/** The real GitHub client on the simulator. Asking it the same question many times would take a third of a history's time. */
import { githubCodeHost } from '../../../../shared/platform/github/code-host.ts';
import type { Clock } from '../../../../shared/ports/clock.ts';
import type { CodeHost } from '../../../../shared/ports/code-host.ts';
import { type FakeCodeHost, fakeCodeHost } from '../../../support/ports/fake-code-host.ts';
import type { DirectCloud } from './direct-cloud.ts';

export interface CachedGitHub {
  readonly codeHost: CodeHost;
  /** What Lockkeeper has written. */
  readonly written: Pick<FakeCodeHost, 'checks' | 'comments' | 'issues'>;
  /** Forgets the answers that a change to a repository can outdate. */
  changed(): void;
  /** Forgets every answer. */
  removed(): void;
}

/** A commit's content never changes. */
const lasting = new Set(['file', 'archive', 'permission', 'isPerson', 'repository']);

/** Comments, checks and issues stay in memory. */
export function cachedGitHub({ cloud, fetch, deadline }: DirectCloud, clock: Clock): CachedGitHub {
  const real = githubCodeHost({ baseUrl: cloud.urls.github, credentials: { token: 'token' }, clock, fetch, deadline });
  const [kept, current] = [new Map<string, unknown>(), new Map<string, unknown>()];
  const cached = (name: string, ask: (...given: unknown[]) => unknown) => {
    const answers = lasting.has(name) ? kept : current;
    return (...given: unknown[]): unknown => {
      const question = JSON.stringify([name, given]);
      if (!answers.has(question)) answers.set(question, ask(...given));
      return answers.get(question);
    };
  };
  // A merge result is pending at first.
  const reads = Object.entries(real).flatMap(([name, ask]) =>
    typeof ask === 'function' ? [[name, name === 'mergeResult' ? ask : cached(name, ask)]] : [],
  );
  const written = fakeCodeHost(clock.now);
  return {
    written,
    codeHost: { ...written.host, ...Object.fromEntries(reads), deployments: real.deployments },
    changed: () => current.clear(),
    removed() {
      for (const answers of [kept, current]) answers.clear();
    },
  };
}
