import { count } from './labels.ts';

/** A section that can be shortened item by item. `head` and `tail` appear only if an item does. */
export interface Block {
  readonly head: string;
  readonly items: readonly string[];
  readonly tail: string;
  /** Describes `n` omitted items, such as `details of 3 lines`. `weight` is what they stand for together. */
  readonly left: (n: number, weight: number) => string;
  /** How many things each item stands for, if not one. */
  readonly weights?: readonly number[];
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
  const placed = new Map<Block, { kept: string[]; weight: number }>();
  let room = budget;
  for (const block of blocks.toSorted((a, b) => a.rank - b.rank)) {
    const kept: string[] = [];
    const frame = size(block.head) + size(block.tail) + 1;
    let own = budget * (block.share ?? 1);
    let weight = 0;
    for (const [at, item] of block.items.entries()) {
      const cost = size(item) + 1 + (kept.length === 0 ? frame : 0);
      if (cost > room || cost > own) {
        weight += block.weights?.[at] ?? 1;
        continue;
      }
      room -= cost;
      own -= cost;
      kept.push(item);
    }
    placed.set(block, { kept, weight });
  }
  const shown = blocks.map((block) => ({ block, kept: [], weight: 0, ...placed.get(block) }));
  return {
    text: shown
      .map(({ block, kept }) => (kept.length === 0 ? '' : `${block.head}${kept.join('\n')}${block.tail}\n`))
      .join(''),
    left: shown
      .filter(({ block, kept }) => kept.length < block.items.length)
      .map(({ block, kept, weight }) => block.left(block.items.length - kept.length, weight)),
  };
}

/** A list that counts its omitted items as `noun`. */
export function listBlock(items: readonly string[], noun: string): Block {
  return { head: '\n', items, tail: '', left: (n) => count(n, noun), rank: 0 };
}
