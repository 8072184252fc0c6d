/** Simulated repositories for the webhook load test. */
import type { Repository } from '../../../infra/simulator/github/state.ts';
import type { SimState } from '../../../infra/simulator/registry/state.ts';
import { demoSeed } from '../../../infra/simulator/registry/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';

export interface Place {
  readonly name: string;
  readonly id: number;
}

export const repositories: readonly Place[] = ['storefront', 'basket', 'billing', 'search', 'admin'].map(
  (name, at) => ({ name, id: demo.repositoryId + at }),
);

/** The first repository gets six of every ten pull requests, and the others one each. */
export const placeOf = (at: number): Place => repositories[Math.max(0, (at % 10) - 5)] as Place;

export const fullName = ({ name }: Place): string => `${demo.owner}/${name}`;

/** The demo's simulator state with four copies of its repository. */
export function cloudOfAll(): SimState {
  const seed = demoSeed();
  const [first] = seed.github.repositories;
  const all = repositories.map(({ name, id }) => ({ ...structuredClone(first as Repository), name, id }));
  seed.github.repositories.splice(0, 1, ...all);
  // GitHub's rate limits are off, because this load sends many minutes' worth of requests in seconds.
  seed.github.settings.unlimited = true;
  return seed;
}
