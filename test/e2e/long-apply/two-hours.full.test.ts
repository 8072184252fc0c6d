/** An approved command that runs for two hours by a driven clock, under the real CLI, workers and stores. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StatementSync } from 'node:sqlite';
import pg from 'pg';
import { afterEach, expect, vi } from 'vitest';
import { digestOf, onStateServer, planFile, startRunners } from '../runners/runners.ts';

const { test, server } = onStateServer();
afterEach(() => void vi.restoreAllMocks());

/** Longer than the pause between two polls, and between two of the CLI's wakes. */
const stepSeconds = 120;
const stepsPerHour = 3600 / stepSeconds;

/** Counts what this process asks of SQLite, which holds the queues of both backends, and of PostgreSQL. */
function watchStores() {
  const counts = { sent: 0, lastPoll: 0, queued: 0, mostQueued: 0, dead: 0, requests: 0 };
  function count(sql: string, values: readonly unknown[] = []): void {
    const texts = values.filter((value) => typeof value === 'string');
    if (sql.startsWith('INSERT INTO messages')) {
      counts.sent += 1;
      counts.lastPoll = Math.max(counts.lastPoll, Number(/"poll":(\d+)/.exec(texts.join())?.[1] ?? 0));
      counts.dead += Number(texts[0] === 'dead');
      counts.queued += 1;
      counts.mostQueued = Math.max(counts.mostQueued, counts.queued);
    }
    if (sql.startsWith('DELETE FROM messages')) counts.queued -= 1;
    // The terminal reads its run, and a runner renews its claim, as often as real time allows.
    const isByRealTime = texts.some((text) => text === 'RUNNER' || (/^\s*SELECT/.test(sql) && text.startsWith('RUN#')));
    if (/\b(items|objects)\b/.test(sql) && !isByRealTime) counts.requests += 1;
  }
  const { all } = StatementSync.prototype;
  vi.spyOn(StatementSync.prototype, 'all').mockImplementation(function (this: StatementSync, ...values) {
    count(this.sourceSQL, values);
    return all.apply(this, values);
  });
  const { query } = pg.Client.prototype;
  vi.spyOn(pg.Client.prototype, 'query').mockImplementation(function (this: pg.Client, ...args: unknown[]) {
    const { text = '', values } = args[0] as Partial<pg.QueryConfig>;
    count(text, values);
    return Reflect.apply(query, this, args);
  });
  return counts;
}

const backends = {
  'a folder': { CI: undefined, LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined },
  PostgreSQL: {},
};

test.for(Object.entries(backends))(
  'on %s, a two-hour apply keeps few messages and a steady cost',
  async ([, variables]) => {
    const { push, run, clone, root, url } = await startRunners(server());
    const script = `echo began >>${root}/steps; until [ -e ${root}/go ] || [ ! -d ${root} ]; do sleep 0.2; done; echo ended >>${root}/steps`;
    const changes = [{ id: 'migrate', adapter: 'command', op: 'run', run: ['sh', '-c', script], when_changed: [] }];
    push('main', {
      '.gitignore': '.lockkeeper\n',
      'lockkeeper.yaml': JSON.stringify({
        version: 1,
        environments: { production: { commands: { time_limit: '3h' } } },
      }),
      [planFile]: JSON.stringify({ version: 1, changes }),
    });
    const options = { folder: clone(), variables };
    const isShared = !('CI' in variables);
    const counts = watchStores();
    const digest = digestOf(await run('apply --env production', options));
    const approved = run(`approve ${digest}`, options);
    await Promise.race([approved, expect.poll(() => existsSync(join(root, 'steps'))).toBe(true)]);

    const { now } = Date;
    let ahead = 0;
    vi.spyOn(Date, 'now').mockImplementation(() => now() + ahead);
    async function hour(): Promise<{ sent: number; requests: number }> {
      const before = { ...counts };
      for (let step = 0; step < stepsPerHour; step++) {
        // The database first: a runner reads its clock again when it sees its own jump.
        if (isShared) await server().sql(`UPDATE moved.clock SET ahead = ahead + '${stepSeconds} s'`, url);
        ahead += stepSeconds * 1000;
        // The clock must not outrun the workers. A poll's number is its time, and replaced polls stay until they are due.
        const began = Date.now();
        const isSettled = (): boolean => counts.lastPoll > began && counts.queued <= 3;
        await Promise.race([approved, expect.poll(isSettled).toBe(true)]);
      }
      return { sent: counts.sent - before.sent, requests: counts.requests - before.requests };
    }
    const hours = [await hour(), await hour()];
    writeFileSync(join(root, 'go'), '');

    expect((await approved).report).toMatchObject({ status: 'complete' });
    expect(readFileSync(join(root, 'steps'), 'utf8')).toBe('began\nended\n');
    expect(counts.dead).toBe(0);
    expect(counts.mostQueued).toBeLessThanOrEqual(12);
    // A step has one poll. On a folder, the CLI also wakes the run, which queues the line.
    for (const { sent, requests } of hours) {
      expect(sent / stepsPerHour).toBeLessThanOrEqual(5);
      expect(requests / stepsPerHour).toBeLessThanOrEqual(25);
    }
  },
);
