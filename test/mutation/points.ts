/** Finds mutation points by scanning the product's source. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Marker {
  readonly id: string;
  /** Offset of the comment. */
  readonly start: number;
}

export const findMarkers = (source: string): Marker[] =>
  [...source.matchAll(/\/\/ mutation-point: (\S+)/g)].map(({ 1: id = '', index }) => ({ id, start: index }));

const root = join(import.meta.dirname, '..', '..');

/** Every marker, with the absolute path of its file. */
export const points: readonly { readonly id: string; readonly file: string }[] = globSync(
  '{events,functions,infra,shared}/**/*.ts',
  { cwd: root },
)
  .map((path) => join(root, path))
  .flatMap((file) => findMarkers(readFileSync(file, 'utf8')).map(({ id }) => ({ id, file })));

/** @throws Error unless exactly one candidate has the id. */
export function findPoint<Point extends { readonly id: string }>(candidates: readonly Point[], id: string): Point {
  const matches = candidates.filter((point) => point.id === id);
  if (matches.length !== 1) throw new Error(`Expected one marker for mutation point ${id}, found ${matches.length}.`);
  return matches[0] as Point;
}

export const findFile = (id: string): string => findPoint(points, id).file;
