/** A row of state.db that is not an item is named, and `recover` replaces a head or a ledger line. */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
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
