/** Sends generated bad input to every entry point. */
import { randomOf } from '../../../simulation/interleaving/random.ts';
import { objects } from './bucket.ts';
import { typedCommands } from './command.ts';
import { dashboards } from './dashboard.ts';
import type { EntryPoint } from './entry-point.ts';
import { clicks, webhooks } from './events.ts';
import { plans, policies } from './files.ts';
import { followedClicks, followedHooks } from './followed.ts';
import { messages } from './messages.ts';
import { items, receipts } from './stored.ts';
import { trees } from './trees.ts';

/** Append new entries: the position determines the random seed. */
export const entryPoints: readonly EntryPoint[] = [
  webhooks,
  clicks,
  plans,
  policies,
  messages,
  receipts,
  items,
  followedHooks,
  trees,
  objects,
  dashboards,
  typedCommands,
  followedClicks,
];

export interface CheckedInput {
  /** `<entry point>/<number>`. */
  readonly id: string;
  readonly answer: string;
  readonly wrong?: string;
}

/** Generates and sends the input for an id. Deterministic. @throws Error for an unknown id. */
export async function sendOne(id: string): Promise<CheckedInput> {
  const [, name = id, number = ''] = /^(.+)\/(\d+)$/.exec(id) ?? [];
  const entryPoint = entryPoints.find((one) => one.name === name);
  if (!entryPoint)
    throw new Error(
      `unknown input ${id}: use an id such as webhook/12. The entry points are ${entryPoints.map((one) => one.name).join(', ')}`,
    );
  const random = randomOf(Number(number) + 1_000_000 * entryPoints.indexOf(entryPoint));
  try {
    return { id, ...(await entryPoint.send(random)) };
  } catch (error) {
    return {
      id,
      answer: 'thrown',
      wrong: error instanceof Error ? (error.stack ?? error.message).slice(0, 600) : String(error),
    };
  }
}

/** @param share the fraction of inputs to send. */
export async function sendAll(share: number, told: (judged: CheckedInput) => void): Promise<void> {
  for (const { name, count } of entryPoints)
    for (let at = 0; at < Math.ceil(count * share); at += 1) told(await sendOne(`${name}/${at}`));
}
