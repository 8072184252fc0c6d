import { z } from 'zod';
import type { ReferenceTo } from '../../../secrets/reference.ts';
import { LookupFailed, type Session } from './session.ts';

const text = z.string().optional();
const named = z.object({ id: text, name: text, title: text, label: text });
const listing = z.array(named.extend({ id: z.string().regex(/^\w+$/) }));
const details = z.object({
  sections: z.array(named).nullish(),
  fields: z.array(named.extend({ value: text, section: named.nullish() })).nullish(),
});

/** Reads a field from a Connect server. Names are matched here, so no text from the plan reaches a URL or a filter expression. */
export async function readOnePassword(session: Session, { address }: ReferenceTo<'op'>): Promise<string> {
  if (address.includes('?')) throw new LookupFailed('query parameters such as ?attribute= work only in local runs');
  const [vault = '', item = '', ...rest] = address.slice('op://'.length).split('/');
  const [field = '', section] = rest.reverse();
  const vaults = `${await session.server('LOCKKEEPER_OP_CONNECT_HOST')}/v1/vaults`;
  const request = { headers: { authorization: `Bearer ${await session.credential('LOCKKEEPER_OP_CONNECT_TOKEN')}` } };
  const items = `${vaults}/${select('vault', vault, await session.json(vaults, listing, request)).id}/items`;
  const { id } = select('item', item, await session.json(items, listing, request));
  const { sections, fields } = await session.json(`${items}/${id}`, details, request);
  const within = section === undefined ? undefined : select('section', section, sections ?? []);
  const candidates = (fields ?? []).filter((candidate) => !within || candidate.section?.id === within.id);
  return select('field', field, candidates).value ?? '';
}

/** Matches by id, then by case-insensitive name. */
function select<T extends z.infer<typeof named>>(kind: string, wanted: string, all: readonly T[]): T {
  const byId = all.filter(({ id }) => id === wanted);
  const [match, other] =
    byId.length > 0
      ? byId
      : all.filter(({ name, title, label }) => (name ?? title ?? label)?.toLowerCase() === wanted.toLowerCase());
  if (!match) throw new LookupFailed(`the ${kind} ${wanted} was not found`);
  if (other) throw new LookupFailed(`more than one ${kind} is named ${wanted}: use its id`);
  return match;
}
