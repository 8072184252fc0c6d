import type { z } from 'zod';
import { type Modules, moduleOf, type Provider, providers } from './providers.ts';

type Merged<Union> = (Union extends unknown ? (each: Union) => void : never) extends (all: infer All) => void
  ? All
  : never;
type Edits = Merged<Extract<Modules[Provider], { edits: object }>['edits']>;

/** The edits of all providers, by name. */
export const edits: Edits = Object.assign({}, ...providers.map((provider) => moduleOf(provider).edits));

export type EditName = keyof Edits;
export type EditInput<Name extends EditName> = z.input<Edits[Name]['input']>;
export type EditOutput<Name extends EditName> = ReturnType<Edits[Name]['apply']>;
