import assert from 'node:assert/strict';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { type UiClient, uiClient } from '../support/ui/client.ts';

/** Calls the console that `child`, a `lockkeeper ui --json` process, serves. Then stops it as Ctrl-C does. */
export async function withConsole<T>(
  child: ChildProcessWithoutNullStreams,
  use: (ui: UiClient) => Promise<T>,
): Promise<T> {
  const ended = Promise.all([text(child.stderr), once(child, 'close')]);
  try {
    const [printed] = await Promise.race([once(child.stdout.setEncoding('utf8'), 'data'), ended]);
    assert.match(printed, /"url"/);
    return await use(uiClient((JSON.parse(printed) as { url: string }).url));
  } finally {
    child.kill('SIGINT');
    await ended;
  }
}
