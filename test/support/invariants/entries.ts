import { entryCodec } from '../../../shared/model/ledger/codec.ts';
import type { Entry } from '../../../shared/model/ledger/entry.ts';

/** Decodes a ledger item without checking it, because some tests damage one. */
export const entriesOfItem = (item: Readonly<Record<string, unknown>>): Entry[] =>
  (item['entries'] as unknown[]).map(entryCodec.decode);
