/** What production reads of the previews' side (P16). A pull request can write anything there, so nothing is trusted. */

import { z } from 'zod';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { Item, Key, Table } from '../../ports/table.ts';
import { claimKey, ledgerKey, lineKey } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import type { Holder } from './claim.ts';

/** How many of a claim's holders are looked up. */
const maxHolders = 200;

/** These reach approvers, so they hold no control or formatting characters. */
const isPrintable = (text: string): boolean => !/[\p{C}\p{Zl}\p{Zp}`]/u.test(text);
const name = z.string().max(500).refine(isPrintable);

function isScopeKey(text: string): boolean {
  try {
    return text.split('#').length === 4 && isPrintable(decodeURIComponent(text));
  } catch {
    return false;
  }
}

const holder = z.object({ scope: name.refine(isScopeKey), line: name });
const mark = z.object({ line: name, writing: z.object({ run: name, until: z.number() }) });
const entry = z.object({ adapter: z.string(), key: z.string(), account: z.record(z.string(), z.string()) });

export const isProductionSide = ({ otherSide }: Table): boolean => otherSide?.side === 'preview';

const readPreviewItem = async (table: Table, key: Key): Promise<Item | undefined> =>
  isProductionSide(table) ? table.otherSide?.get(key) : undefined;

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** The previews whose ledger has the resource. Empty on any other side than production. */
export async function readPreviewHolders(table: Table, identity: Identity): Promise<Holder[]> {
  const claim = await readPreviewItem(table, claimKey(identityHash(identity)));
  if (!claim) return [];
  const listed = [claim, ...listOf(claim['users']).slice(0, maxHolders)].flatMap(
    (one) => holder.safeParse(one).data ?? [],
  );
  const found = await inBatches(listed, async (one): Promise<Holder[]> => {
    const ledger = await readPreviewItem(table, ledgerKey(one.scope, one.line));
    const entries = listOf(ledger?.['entries']).flatMap((stored) => entry.safeParse(stored).data ?? []);
    return entries.some((held) => held.key === identity.key && identityHash(held) === identityHash(identity))
      ? [one]
      : [];
  });
  return found.flat();
}

/** Whether a preview's job says that it may still write to the resource at `now`, epoch ms. */
export async function isPreviewWriting(table: Table, identity: Identity, now: number): Promise<boolean> {
  const claim = mark.safeParse(await readPreviewItem(table, claimKey(identityHash(identity)))).data;
  if (!claim || now > claim.writing.until) return false;
  return (await readPreviewItem(table, lineKey(claim.writing.run, claim.line)))?.['result'] === undefined;
}
