import { expect, it } from 'vitest';
import type { Freeze } from '../../../../shared/model/approval/freeze.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import { type FreezeSummary, freezeResult } from './freeze.ts';

const screen = { paint: painter(false), colour: false, width: 400 };
const current: Freeze = { environment: 'production', reason: 'year end', until: '2026-12-31T00:00:00.000Z', by: 'kim' };
const render = (frozen: FreezeSummary, flags: object = {}) =>
  freezeResult('production', frozen, { sim: false, local: false, stateDir: '.lockkeeper', ...flags }).text(screen);

it('freeze reports its reach, the freeze it replaces and how to lift it', () => {
  const here = render({ current, before: { ...current, reason: 'a move', by: 'ada' } }, { sim: true });
  expect(here).toContain('This affects only simulated runs in this folder');
  expect(here).toContain(
    'This replaces the previous freeze: production is frozen until 2026-12-31 00:00 UTC by ada: a move.',
  );
  expect(here).toContain('To lift the freeze, run `lockkeeper env unfreeze production --sim`.');
  const deployed = render({ current, before: undefined }, { installation: 'Lockkeeper' });
  expect(deployed).not.toMatch(/this folder|replaces/);
  expect(deployed).toContain('`lockkeeper env unfreeze production --installation Lockkeeper`');
});

it('unfreeze reports the resumed runs, or that nothing was frozen', () => {
  const resumed = [
    reportOf({
      kind: 'destroy',
      lines: [lineOf('db', { status: 'destroyed', notes: { destroyed: 'Neon branch live' } })],
    }),
  ];
  expect(render({ current: undefined, before: current, resumed })).toBe(
    'production is no longer frozen.\nRun 5d41402abc4b: Removed the resources of 1 line. For details, run `lockkeeper run receipt 5d41402abc4b`.\n',
  );
  expect(render({ current: undefined, before: undefined })).toBe('production was not frozen. Nothing changed.\n');
});
