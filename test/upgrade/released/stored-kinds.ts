/** Names the kinds of item, object and message that a store holds. It reads only stored names, so no refactoring changes it. */

export interface StoreContents {
  readonly items: readonly Readonly<Record<string, unknown>>[];
  /** Every version, oldest first. */
  readonly objects: readonly { readonly key: string; readonly body: string }[];
  readonly messages: readonly { readonly queue: string; readonly body: string }[];
}

/** The first segment of a key. */
export const headOf = (key: unknown): string => String(key).split('#', 1)[0] ?? '';

/** A run or a request counts only while it has work left, so that the code that opens it has to act on it. */
function formatOf(item: StoreContents['items'][number]): string[] {
  const { kind, format = 1 } = item;
  if (item['item'] === 'run') return item['phase'] === 'done' ? [] : [`run ${format}`];
  if (item['item'] !== undefined) return [`${item['item']} ${format}`];
  if (['META', 'COMMAND', 'DELIVERY'].includes(String(item['sk'])))
    return item['status'] === 'recorded' ? [[kind, item['event'], format].filter(Boolean).join(' ')] : [];
  return [`item ${headOf(item['sk'])} ${format}`];
}

function kindsOfItem(item: StoreContents['items'][number]): string[] {
  const [partition, sort] = [headOf(item['pk']), headOf(item['sk'])];
  const adoption = String(item['pk']).startsWith('STATE#adopted#') ? ['adoption'] : [];
  return [`item ${partition}/*`, `item */${sort}`, `item ${partition}/${sort}`, ...formatOf(item), ...adoption];
}

function kindsOfObject({ key, body }: StoreContents['objects'][number], wanted: readonly string[]): string[] {
  if (/^plans\/\w+\.json$/.test(key)) return ['object plans/', `plan document ${JSON.parse(body).format}`];
  const folders = wanted.filter((kind) => kind.endsWith('/') && `object ${key}`.startsWith(kind));
  return folders.sort().slice(-1);
}

/** Those of `wanted` that the store holds. An object belongs to the longest folder that it is in. */
export function kindsIn({ items, objects, messages }: StoreContents, wanted: readonly string[]): string[] {
  const held = new Set([
    ...items.flatMap(kindsOfItem),
    ...objects.flatMap((object) => kindsOfObject(object, wanted)),
    ...messages.map(({ queue, body }) => `${queue} message ${JSON.parse(body).format}`),
  ]);
  return wanted.filter((kind) => held.has(kind));
}
