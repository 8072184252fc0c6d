import type { Source } from '../kit/ids.ts';
import { byProvider, type Modules, moduleOf, type Provider } from './providers.ts';

type ProviderStates = { readonly [Name in Provider]: ReturnType<Modules[Name]['seed']> };

/** All simulator state, as plain JSON. */
export interface SimState extends ProviderStates {
  readonly format: 1;
  readonly source: Source;
}

/** The initial state of every provider: one repository, and the projects that belong to it. */
export const demoSeed = (): SimState => ({
  format: 1,
  source: { salt: 'demo', counter: 0, moment: 0 },
  ...(byProvider((provider) => moduleOf(provider).seed()) as ProviderStates),
});
