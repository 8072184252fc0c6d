/** Sends generated bad input to every entry point. */
import { randomOf } from '../../../simulation/interleaving/random.ts';
import { objects } from './bucket.ts';
import { typedCommands } from './command.ts';
import { dashboards } from './dashboard.ts';
import type { Door } from './door.ts';
import { clicks, webhooks } from './events.ts';
import { plans, policies } from './files.ts';
import { followedClicks, followedHooks } from './followed.ts';
import { messages } from './messages.ts';
import { items, receipts } from './stored.ts';
import { trees } from './trees.ts';

/** Append new entries: the position determines the random seed. */
export const doors: readonly Door[] = [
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

export interface Judged {
  /** `<entry point>/<number>`. */
  readonly id: string;
  readonly answer: string;
  readonly wrong?: string;
}

/** Generates and sends the input for an id. Deterministic. @throws Error for an unknown id. */
export async function sendOne(id: string): Promise<Judged> {
  const [, name = id, number = ''] = /^(.+)\/(\d+)$/.exec(id) ?? [];
  const door = doors.find((one) => one.name === name);
  if (!door) throw new Error(`unknown input ${id}: use an id such as webhook/12. The entry points are ${doors.map((one) => one.name).join(', ')}`);
  const random = randomOf(Number(number) + 1_000_000 * doors.indexOf(door));
  try {
    return { id, ...(await door.send(random)) };
  } catch (error) {
    return { id, answer: 'thrown', wrong: error instanceof Error ? (error.stack ?? error.message).slice(0, 600) : String(error) };
  }
}

/** @param share the fraction of inputs to send. */
export async function sendAll(share: number, told: (judged: Judged) => void): Promise<void> {
  for (const { name, count } of doors) for (let at = 0; at < Math.ceil(count * share); at += 1) told(await sendOne(`${name}/${at}`));
}
