/** A piece of the page that can be shortened or omitted. */
export interface Part {
  /** Lower ranks get space first. Ties follow page order. */
  readonly rank: number;
  /** The parent, which must be placed first. This part is omitted with it. */
  readonly under?: Part;
  /** Fallback text if the part does not fit. The parent reserves space for it, so nothing is omitted silently. */
  readonly instead?: string;
  /** The largest fraction of the remaining space to use. Defaults to 1. */
  readonly share?: number;
  /** Renders within `room` characters, or returns undefined if that is impossible. */
  readonly render: (room: number) => string | undefined;
}

/** A part that cannot be shortened. */
export const fixedPart = (text: string, rank: number): Part => ({
  rank,
  render: (room) => (text.length <= room ? text : undefined),
});

/** Joins the parts within `budget` UTF-16 units. `left` lists the omitted ones. */
export function fitParts(
  parts: readonly Part[],
  budget: number,
): { readonly text: string; readonly left: readonly Part[] } {
  const placed = new Map<Part, string>();
  const alternatives = parts.filter((part) => part.instead !== undefined);
  const below = Map.groupBy(alternatives, (part) => part.under);
  let room = budget;
  for (const part of parts.toSorted((a, b) => a.rank - b.rank)) {
    if (part.under && !placed.has(part.under)) continue;
    const children = below.get(part) ?? [];
    const reserved = children.reduce((all, { instead = '' }) => all + instead.length, 0);
    const own = placed.get(part)?.length ?? 0;
    const text = part.render(Math.floor((room - reserved) * (part.share ?? 1)) + own) ?? placed.get(part);
    if (text === undefined) continue;
    room += own - text.length - reserved;
    placed.set(part, text);
    for (const child of children) placed.set(child, child.instead ?? '');
  }
  const left = parts.filter((part) => !placed.has(part));
  return { text: parts.map((part) => placed.get(part) ?? '').join(''), left };
}
