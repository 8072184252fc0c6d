import type { Position } from '../errors/error.ts';

/** Keys and list indexes, such as `['changes', 3, 'values', 'DATABASE_URL']`. */
export type Path = readonly (string | number)[];

/** Returns the file position of the value or key at a path, or of its closest existing ancestor. Aliases and merged keys resolve to their definition. */
export type PositionOf = (path: Path, of?: 'key' | 'value') => Position;
