import type { z } from 'zod';

/** A change made outside Lockkeeper: its input schema and effect. An edit that returns nothing answers `{}`. */
export interface Edit<Context, Schema extends z.ZodType = z.ZodType, Output = unknown> {
  readonly input: Schema;
  apply(input: z.output<Schema>, ctx: Context): Output;
}

/** Returns the function that defines the edits of the provider with this context. */
export const editsOf =
  <Context>() =>
  <Schema extends z.ZodType, Output>(
    input: Schema,
    apply: (input: z.output<Schema>, ctx: Context) => Output,
  ): Edit<Context, Schema, Output> => ({ input, apply });

/** An edit refers to something that does not exist. The control endpoint returns it as a 400. */
export class NotFoundError extends Error {
  override readonly name = 'NoSuchThing';
}

/** Finds an item by id or name. The name is optional if there is only one item. */
export function pick<T>(what: string, all: T[], wanted: string | undefined, names: (item: T) => string[]): T {
  const found =
    wanted === undefined ? (all.length === 1 ? all[0] : undefined) : all.find((item) => names(item).includes(wanted));
  if (found !== undefined) return found;
  const known = all.map((item) => names(item).at(-1)).join(', ');
  if (wanted === undefined) throw new NotFoundError(`say which ${what}: ${known}`);
  throw new NotFoundError(`there is no ${what} ${wanted}; there is: ${known || 'none'}`);
}

/** Takes an item out of its list and returns it. */
export function takeOut<T>(all: T[], item: T): T {
  all.splice(all.indexOf(item), 1);
  return item;
}

export const entryOrThrow = <T>(what: string, all: Readonly<Record<string, T>>, key: string): T =>
  findOrThrow(`${what} ${key}`, Object.entries(all), ([name]) => name === key)[1];

export function findOrThrow<T>(what: string, all: readonly T[], matches: (item: T) => boolean): T {
  const found = all.find(matches);
  if (found === undefined) throw new NotFoundError(`there is no ${what}`);
  return found;
}
