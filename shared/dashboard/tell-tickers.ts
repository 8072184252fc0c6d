import { createHash } from 'node:crypto';
import type { Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';
import type { Tick } from './tick.ts';

/** A user's results within this window share one comment, to limit notifications. */
const together = 10 * 60_000;
const mostTold = 10;

/**
 * Posts request results in a comment that mentions the requester. The comment's marker makes retries safe. Bots are skipped, because they
 * could trigger unlimited comments.
 */
export async function tellTickers(
  world: ControlWorld,
  { repository, number }: { readonly repository: Repository; readonly number: number },
  ticks: readonly Tick[],
): Promise<void> {
  const told = ticks.filter(({ say, by }) => say !== undefined && by?.type === 'User');
  for (const [key, theirs] of Map.groupBy(told, commentOf)) {
    if (theirs.every((tick) => tick.told)) continue;
    const marker = `<!-- lockkeeper ticks: ${key} -->`;
    await world.codeHost.surfaces?.upsertComment(repository, number, marker, `${marker}\n${linesOf(theirs)}\n`);
  }
}

const commentOf = ({ by, at }: Tick): string =>
  createHash('sha256')
    .update(JSON.stringify([by?.login, Math.floor(Date.parse(at) / together)]))
    .digest('hex')
    .slice(0, 16);

function linesOf(ticks: readonly Tick[]): string {
  const oldest = ticks.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.no - b.no);
  const [first, ...others] = oldest.slice(-mostTold);
  const left = ticks.length > mostTold ? [`and ${ticks.length - mostTold} earlier`] : [];
  return [`@${first?.by?.login}: ${first?.say}`, ...others.map(({ say }) => `${say}`), ...left].map((line) => `- ${line}`).join('\n');
}
