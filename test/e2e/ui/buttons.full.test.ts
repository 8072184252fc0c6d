/** Every button of `lockkeeper ui`, pressed as a page offers it, wherever the state is. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ButtonView } from '../../../functions/web-app/model/views.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { planOf } from '../harness/actions.ts';
import { ways } from './ways.ts';

const step = '  - { id: dns, adapter: manual, op: step, title: Point the domain, instructions: Add the record. }\n';
const planWith = (mode: string, more = ''): string =>
  planOf(`  - { id: mode, adapter: vercel, op: env, target: production, values: { MODE: ${mode} } }\n`, more);

const names = (Object.keys(ways) as (keyof typeof ways)[]).filter(
  (name) => name !== 'PostgreSQL' || !lacksPostgres('the console’s buttons'),
);

test.each(names)('each stopped state has its next step as a button, with %s', { timeout: 600_000 }, async (name) => {
  const way = await ways[name]();
  const { control } = way.sim;
  control.set({ vercel: { outcome: 'READY', outcomeMs: 0 } });
  const mode = () => way.sim.state().vercel.projects[0]?.variables.find(({ key }) => key === 'MODE')?.value;
  await way.merge('Start steady', planWith('steady'));
  const ui = await way.openConsole();
  const newest = async () => ui.get('run', { run: (await ui.get('runs'))[0]?.run ?? '' });
  const card = async () => (await ui.get('overview')).releases[0] ?? expect.fail('no card');
  const decide = async (verdict: 'approve' | 'reject') => ui.post(verdict, { digest: (await newest()).digest ?? '' });
  const labels = (buttons: readonly ButtonView[]) => buttons.map(({ label }) => label);
  function press(buttons: readonly (ButtonView | undefined)[], label: string, reason = '') {
    const { action, params } = buttons.find((one) => one?.label === label) ?? expect.fail(`no button ${label}`);
    return ui.post(action, params, reason);
  }
  await decide('approve');
  expect([mode(), labels((await card()).buttons)]).toEqual(['steady', ['Hold releases']]);

  await way.merge('Try the fast mode', planWith('fast'));
  const waiting = (await newest()).buttons;
  await press(waiting, 'Cancel run');
  await expect(press(waiting, 'Cancel run')).rejects.toMatchObject({ code: 'RUN_OVER' });
  const cancelled = await newest();
  expect([cancelled.badge.text, labels(cancelled.buttons)]).toEqual(['cancelled', ['Retry']]);

  await press(cancelled.buttons, 'Retry');
  await expect(press(cancelled.buttons, 'Retry')).rejects.toMatchObject({ code: 'STALE' });
  expect(await ui.get('run', { run: cancelled.run })).toMatchObject({
    buttons: [],
    other: { digest: (await newest()).digest },
  });
  await decide('reject');
  await press((await newest()).buttons, 'Request again');
  await decide('approve');
  expect(mode()).toBe('fast');

  await way.merge('Move to the new domain', planWith('moved', step));
  await decide('approve');
  const manual = await newest();
  expect(manual.badge.text).toBe('waiting for a manual step');
  await press(manual.buttons, 'Confirm step');
  expect((await ui.get('run', { run: manual.run })).badge.text).toBe('complete');

  control.edit('vercel.set', { key: 'MODE', target: 'production', value: 'by hand' });
  await way.run('drift', '--env', 'production');
  const drift = (await card()).rows.find(({ kind }) => kind === 'drift');
  const [line] = (await ui.get('drift', { run: drift?.run ?? '' })).drifted ?? [];
  if (name !== 'an installation') {
    // The repair would run from the working tree.
    writeFileSync(join(way.folder, 'draft.sql'), 'DROP TABLE orders;');
    await expect(press(line?.buttons ?? [], 'Repair')).rejects.toMatchObject({
      message: expect.stringContaining('new files'),
    });
    rmSync(join(way.folder, 'draft.sql'));
  }
  await press(line?.buttons ?? [], 'Repair');
  expect(mode()).toBe('by hand');
  await decide('approve');
  expect([mode(), (await card()).badges]).toMatchObject(['moved', [{ text: 'Up to date' }]]);

  const first = (await ui.get('history')).environments[0]?.releases.at(-1)?.rollback;
  expect(first?.releases?.map(({ release }) => release.subject)).toEqual(['Move to the new domain', 'Start steady']);
  expect(first?.text).toMatch(/^It also takes back \d releases? in between/);
  await press([first], 'Roll back to this');
  await decide('approve');
  expect(mode()).toBe('steady');

  await press(
    (await card()).rows.flatMap(({ buttons }) => buttons),
    'Lift hold',
  );
  await press((await card()).buttons, 'Hold releases', 'errors are up');
  expect((await card()).rows.filter(({ kind }) => kind === 'hold')).toMatchObject([
    { text: expect.stringContaining('errors are up') },
  ]);
  expect((await ui.get('runs', { q: 'FAST try' })).map(({ badge }) => badge.text)).toEqual([
    'complete',
    'rejected',
    'cancelled',
  ]);

  const migrate = '  - { id: migrate, adapter: command, op: run, run: [migrate], migrations: sql }\n';
  await way.merge('Drop the coupons', planWith('steady', migrate), {
    'sql/1.sql': '-- Unused\rDROP TABLE coupons;\r\n',
  });
  const digest = (await newest()).digest ?? '';
  expect((await ui.get('changes', { digest })).groups[0]?.migrations?.files).toEqual([
    { path: 'sql/1.sql', remark: 'new migration, not rehearsed', text: '-- Unused\nDROP TABLE coupons;\n' },
  ]);
  const { commits, effects } = await ui.get('approval', { digest });
  expect([commits?.commits[0]?.subject, effects]).toEqual([
    'Drop the coupons',
    expect.arrayContaining([expect.stringContaining('Approving also lifts the hold')]),
  ]);
});

test('the card shows what Vercel serves after an Instant Rollback', { timeout: 600_000 }, async () => {
  const way = await ways['a state folder']();
  way.sim.control.set({ vercel: { outcome: 'READY', outcomeMs: 0 } });
  const plan = planOf('  - { id: site, adapter: vercel, op: promote }\n');
  for (const subject of ['Good', 'Faulty']) {
    const { stdout } = await way.merge(subject, plan, { 'app.js': subject });
    await way.run('approve', /lockkeeper approve (\w+)/.exec(stdout)?.[1] ?? '');
  }
  way.sim.control.edit('vercel.rollback', {});

  const [card] = (await (await way.openConsole()).get('overview')).releases;

  expect(card?.badges.map(({ text }) => text)).toEqual(['Served instead']);
  expect(card?.rows.find(({ badge }) => badge.text === 'Served instead')?.subject).toContain('Good');
});
