import { randomUUID } from 'node:crypto';
import { codedError } from '../../../shared/errors/error.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import type { Envelope } from '../output/envelope.ts';
import { type Part, shorten } from './shorten.ts';

/** Characters of JSON per result. Clients reject or cut results that would crowd the model's context. */
export const pageSize = 40_000;
const keptResults = 8;

interface Truncation {
  readonly path: Part['path'];
  readonly total: number;
  readonly remaining: number;
  /** Counts for the whole list, so that a failure on a later page is visible on the first. */
  readonly statuses?: Readonly<Record<string, number>>;
  readonly cursor: string;
}

export type Page = Envelope & Partial<Part> & { readonly truncated?: readonly Truncation[] };

/** Keeps recent large results in memory, so that reading on never repeats a run. */
export interface Pages {
  /** Returns the envelope unchanged if it fits. Mask it first: a secret that is split between pages would not be recognized. */
  first(envelope: Envelope): Page;
  /** @throws LockkeeperError NOT_FOUND */
  next(cursor: string): Page;
}

export function createPages(): Pages {
  let results: Map<string, Part>[] = [];
  return {
    first(envelope) {
      if (JSON.stringify(envelope).length <= pageSize) return envelope;
      const cursors = new Map<string, Part>();
      results = [...results, cursors].slice(-keptResults);
      const { value, ...rest } = readPage({ path: [], value: envelope, offset: 0 }, cursors);
      return { ...(value as Envelope), ...rest };
    },
    next(cursor) {
      for (const cursors of results) {
        const part = cursors.get(cursor);
        if (part) return { ok: true, command: 'show', ...part, ...readPage(part, cursors) };
      }
      const hint = 'Read the result again. For a plan or an apply, call receipt with its run.';
      throw codedError('NOT_FOUND', `Unknown cursor. The server keeps its last ${keptResults} large results.`, hint);
    },
  };
}

function readPage(part: Part, cursors: Map<string, Part>): Pick<Page, 'value' | 'truncated'> {
  const truncated: Truncation[] = [];
  const value = shorten(part, pageSize, (rest, total) => {
    const cursor = randomUUID();
    cursors.set(cursor, rest);
    truncated.push({ path: rest.path, total, remaining: total - rest.offset, ...countStatuses(rest.value), cursor });
  });
  return { value, ...(truncated.length > 0 && { truncated }) };
}

function countStatuses(list: unknown): Pick<Truncation, 'statuses'> {
  const statuses = Array.isArray(list)
    ? list.flatMap((item) => (isPlainMap(item) && typeof item['status'] === 'string' ? [item['status']] : []))
    : [];
  const counts = [...Map.groupBy(statuses, String)].map(([status, { length }]) => [status, length]);
  return counts.length === 0 ? {} : { statuses: Object.fromEntries(counts) };
}
