import { listOf, number, record } from '../../json/shape.ts';
import type { FailureStreak } from '../../model/scan/failure-streak.ts';
import type { Item, Key } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { isText, unchangedSince } from '../../table/damaged.ts';
import { write } from '../../table/write.ts';

/** Stored as `ENV#<repository>#<environment>` / `FAILING#<plan>`, once a scan has failed where the policy asks for notices of that. */
export interface FailingScans {
  /** The scan that was counted last, and when it began (ISO 8601). */
  readonly scan: string;
  readonly at: string;
  readonly streaks: readonly FailureStreak[];
}

const isIntact = record({
  scan: isText,
  at: isText,
  streaks: listOf(record({ times: number, since: isText }, { line: isText })),
});

/** A damaged item only restarts the count. */
const parse = (item: Item | undefined): FailingScans | undefined =>
  item && isIntact(item) ? (item as unknown as FailingScans) : undefined;

/**
 * Updates the item by compare-and-swap, and returns what is stored.
 * @param next returns undefined for no change. Called again after each conflict.
 */
export async function updateFailingScans(
  ports: Pick<BasePorts, 'table' | 'ids'>,
  key: Key,
  next: (before: FailingScans | undefined) => FailingScans | undefined,
): Promise<FailingScans | undefined> {
  let found = await ports.table.get(key);
  for (;;) {
    const content = next(parse(found));
    if (!content) return parse(found);
    const { scan, at, streaks } = content;
    const put = { format: 1, scan, at, streaks };
    const result = await write(ports, key, (version) => ({ put: { ...put, version } }), unchangedSince(found));
    if (result.won) return content;
    found = result.found;
  }
}
