/** A row of state.db that is not an item is named, and `recover` replaces a head or a ledger line. */

import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { hintOf } from '../../../../shared/advice/sentences.ts';
import { decodeItem } from '../../../../shared/table/item-json.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';
import { planOf } from './project.fixture.ts';

it.each(['LEDGER#app', 'HEAD'])('recovers the item %s', async (sk) => {
  const sim = await startSim();
  const variables = { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' };
  const { run, folder, remove } = openTeam({ 'release.plan.yaml': planOf('app') }, variables);
  onTestFinished(() => sim.stop().then(remove));
  await run('apply --pr 7');
  const database = new DatabaseSync(join(folder, '.lockkeeper', 'state.db'));
  expect(database.prepare("UPDATE items SET json = '[{' WHERE sk = ?").run(sk).changes).toBe(1);
  database.close();

  const problem = await run('destroy --pr 7').then(
    ({ report }) => report?.problem,
    (error) => error.problem,
  );
  expect(problem).toMatchObject({ code: 'RECEIPT_CORRUPT', message: expect.stringContaining('pr-7 is damaged') });
  expect((await run('recover --pr 7 --yes')).exit).toBe(0);
  expect((await run('destroy --pr 7')).exit).toBe(0);
  expect(JSON.stringify(sim.state().clerk)).not.toContain('app.example.test');
});

it.each(['[{', 'null', '[7,{}]', '[{},{"a":7}]'])('does not take the row %s for an empty item', (json) => {
  expect(() => decodeItem({ pk: 'ENV#1#production', sk: 'FREEZE' }, json)).toThrow(
    'Item FREEZE of ENV#1#production is damaged',
  );
});

async function withRequest(): Promise<{
  run: ReturnType<typeof openTeam>['run'];
  sql: (text: string) => string;
  live: () => boolean;
}> {
  const sim = await startSim();
  const variables = { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' };
  const { run, folder, remove } = openTeam({ 'release.plan.yaml': planOf('app') }, variables);
  onTestFinished(() => sim.stop().then(remove));
  await run('apply --env production');
  const sql = (text: string): string => {
    const database = new DatabaseSync(join(folder, '.lockkeeper', 'state.db'));
    const row = database.prepare(text).get();
    database.close();
    return String(Object.values(row ?? {})[0]);
  };
  return { run, sql, live: () => JSON.stringify(sim.state().clerk).includes('app.example.test') };
}

const waitingRun = 'sk = \'META\' AND json LIKE \'%"phase":"awaiting"%\'';
const waitingDigest = `SELECT json_extract(json, '$[0].question.digest') FROM items WHERE ${waitingRun}`;

it.each(["json_set(json, '$[0].repository', null)", "'[{'"])(
  'names a waiting run set to %s, and goes on',
  async (json) => {
    const { run, sql, live } = await withRequest();
    const digest = sql(waitingDigest);
    const id = sql(`UPDATE items SET json = ${json} WHERE ${waitingRun} RETURNING substr(pk, 5)`);

    expect((await run('runs')).document).toMatchObject({ damaged: [id], approvalRequests: [] });
    expect((await run('status')).document).toMatchObject({ damaged: [id] });
    for (const command of [`approve ${digest}`, `cancel ${id.slice(0, 12)}`])
      await expect(run(command)).rejects.toThrow(`Item RUN#${id} META is damaged`);
    expect(live()).toBe(false);
    await run('apply --env production');
    expect((await run(`approve ${sql(waitingDigest)}`)).exit).toBe(0);
    expect(live()).toBe(true);
  },
);

it('replaces a lease that is not JSON, and says so', async () => {
  const { run, sql } = await withRequest();
  await run('apply --pr 7');
  sql("UPDATE items SET json = '[{' WHERE sk = 'LEASE' AND pk LIKE '%pr-7'");
  const refusal = (await run('apply --pr 7')).report?.problem;
  expect(refusal && hintOf(refusal)).toContain('lockkeeper state recover');
  expect((await run('recover --pr 7')).report?.recovery).toMatchObject({ dry: true, lease: 'replace' });
  expect((await run('recover --pr 7 --yes')).report?.recovery).toMatchObject({ dry: false, lease: 'replace' });
  expect((await run('apply --pr 7')).exit).toBe(0);
});

it.each(['LINE#', 'QUESTION#'])('ends a waiting run whose %s row is not JSON, and goes on', async (prefix) => {
  const { run, sql, live } = await withRequest();
  const digest = sql(waitingDigest);
  sql(`UPDATE items SET json = '[{' WHERE sk LIKE '${prefix}%'`);
  const answer = await run(`approve ${digest}`).then(({ report }) => report?.problem?.message, String);
  expect(answer).toMatch(new RegExp(`${prefix}.* is damaged`));
  expect(live()).toBe(false);
  await run('apply --env production');
  expect((await run(`approve ${sql(waitingDigest)}`)).exit).toBe(0);
  expect(live()).toBe(true);
});

it('replaces a damaged plan document and plan file when the run starts again', async () => {
  const { run, sql, live } = await withRequest();
  sql("UPDATE objects SET body = cast('{' AS blob) WHERE key GLOB 'plans/[0-9a-f][0-9a-f]*'");
  await run(`approve ${sql(waitingDigest)}`).catch(() => undefined);
  expect(live()).toBe(false);
  await run('apply --env production');
  expect((await run(`approve ${sql(waitingDigest)}`)).exit).toBe(0);
  expect(live()).toBe(true);
});

it('recovers from the run’s own receipt if latest.json is empty', async () => {
  const { run, sql } = await withRequest();
  await run('apply --pr 7');
  const key = sql("UPDATE objects SET body = x'' WHERE key LIKE '%pr-7/latest.json' RETURNING key");
  await expect(run('receipt --pr 7')).rejects.toThrow(`The receipt ${key} is not JSON.`);
  sql("DELETE FROM items WHERE sk = 'LEDGER#app' AND pk LIKE '%pr-7'");
  expect((await run('recover --pr 7 --yes')).report?.recovery?.lines).toMatchObject([{ line: 'app', does: 'restore' }]);
  expect((await run('receipt --pr 7')).exit).toBe(0);

  sql("UPDATE objects SET body = x'' WHERE key LIKE 'receipts/%'");
  expect((await run('recover --pr 7')).report?.problem).toMatchObject({
    message: expect.stringContaining(key),
    hint: expect.stringContaining('the state folder'),
  });
});
