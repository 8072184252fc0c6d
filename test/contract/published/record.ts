import { route } from '../../../infra/simulator/kit/router.ts';
import { description } from '../../../infra/simulator/published/conform.fixture.ts';
import type { Provider } from '../../../infra/simulator/registry/providers.ts';
import { byProvider, moduleOf } from '../../../infra/simulator/registry/providers.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { openapiValidator } from './openapi.ts';
import type { SpecValidator } from './validator.ts';
import { vercelValidator } from './vercel.ts';

/** Validation results for recorded exchanges. */
export interface Verdict {
  readonly requests: number;
  readonly answers: number;
  /** Sorted, unique violations as `<provider> <route> [<status>]: <violation>`. */
  readonly departures: readonly string[];
  /** Sorted, unique exchanges without a spec, as `<provider> <route> [<status>]`. */
  readonly unchecked: readonly string[];
}

const noSpec: SpecValidator = { request: () => 'unchecked', answer: () => 'unchecked' };

export async function loadValidators(): Promise<Readonly<Record<Provider, SpecValidator>>> {
  return {
    ...byProvider(() => noSpec),
    github: openapiValidator(description('github')),
    neon: openapiValidator(description('neon')),
    clerk: openapiValidator(description('clerk')),
    vercel: await vercelValidator(),
  };
}

export function verdictOf(exchanges: readonly Exchange[], judges: Readonly<Record<Provider, SpecValidator>>): Verdict {
  const departures = new Set<string>();
  const unchecked = new Set<string>();
  let answers = 0;
  const note = (what: string, judgement: readonly string[] | 'unchecked') => {
    if (judgement === 'unchecked') unchecked.add(what);
    else for (const departure of judgement) departures.add(`${what}: ${departure.replaceAll(/\[\d+\]/g, '[]')}`);
  };
  for (const { provider, request, answer } of exchanges) {
    const what = `${provider} ${routeOf(provider, request.method, request.path)}`;
    note(what, judges[provider].request(request));
    if (answer === undefined) continue;
    answers += 1;
    note(`${what} ${answer.status}${answer.raw === undefined ? '' : ' raw'}`, judges[provider].answer(request, answer));
  }
  return { requests: exchanges.length, answers, departures: [...departures].sort(), unchecked: [...unchecked].sort() };
}

/** The fake's route that takes a request, or the request itself where none does. */
function routeOf(provider: Provider, method: string, path: string): string {
  const routes = Object.entries(moduleOf(provider).routes);
  return (
    routes.find(([key, handler]) => route({ [key]: handler }, method, path) !== undefined)?.[0] ?? `${method} ${path}`
  );
}
