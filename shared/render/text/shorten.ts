import { count } from './labels.ts';

/** A section that can be shortened item by item. `head` and `tail` appear only if an item does. */
export interface Block {
  readonly head: string;
  readonly items: readonly string[];
  readonly tail: string;
  /** Describes `n` omitted items, such as `details of 3 lines`. */
  readonly left: (n: number) => string;
  /** Blocks of the highest rank are the first to lose items. */
  readonly rank: number;
  /** The largest fraction of the budget to use. Defaults to 1. */
  readonly share?: number;
}

export interface Shortened {
  readonly text: string;
  /** Descriptions of the omitted items. */
  readonly left: readonly string[];
}

/**
 * Joins blocks in order within `budget` (UTF-8 bytes by default). Lower ranks get space first. An item that does not fit is skipped whole, and
 * later items are still tried.
 */
export function shorten(
  blocks: readonly Block[],
  budget: number,
  size: (text: string) => number = Buffer.byteLength,
): Shortened {
  const placed = new Map<Block, string[]>();
  let room = budget;
  for (const block of blocks.toSorted((a, b) => a.rank - b.rank)) {
    const kept: string[] = [];
    const frame = size(block.head) + size(block.tail) + 1;
    let own = budget * (block.share ?? 1);
    for (const item of block.items) {
      const cost = size(item) + 1 + (kept.length === 0 ? frame : 0);
      if (cost > room || cost > own) continue;
      room -= cost;
      own -= cost;
      kept.push(item);
    }
    placed.set(block, kept);
  }
  const shown = blocks.map((block) => ({ block, kept: placed.get(block) ?? [] }));
  return {
    text: shown
      .map(({ block, kept }) => (kept.length === 0 ? '' : `${block.head}${kept.join('\n')}${block.tail}\n`))
      .join(''),
    left: shown
      .filter(({ block, kept }) => kept.length < block.items.length)
      .map(({ block, kept }) => block.left(block.items.length - kept.length)),
  };
}

/** A list that counts its omitted items as `noun`. */
export function listBlock(items: readonly string[], noun: string): Block {
  return { head: '\n', items, tail: '', left: (n) => count(n, noun), rank: 0 };
}
