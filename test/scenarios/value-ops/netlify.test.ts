import { describe, expect, it } from 'vitest';
import { closed, failingLine, netlifyVariable as op, opened, planOf, usePlayer } from './fixture.ts';

const play = usePlayer();
const hidden = (value: number): object => ({ ...op.line(value), sensitive: true });
const unchanged = { lines: { it: 'unchanged' }, drift: [], writes: 0 };

describe('`sensitive` on netlify.env', () => {
  it('hides secrets but not settings, survives a lost response, and follows a rotation', async () => {
    const values = { URL: { secret: 'env://STRIPE_KEY' }, MODE: 'express', VITE_ID: { secret: 'env://STRIPE_KEY' } };
    const { netlify } = await play(
      op,
      [
        { open: 'feat', chaos: [{ on: 'POST /accounts/*/env', drop: true }] },
        { push: true, expect: { status: 'complete' } },
        { push: true, expect: unchanged },
        { secrets: { STRIPE_KEY: 'canary-rotated-2c4e6a8b0d' } },
        { push: true, expect: { lines: { it: 'applied' }, drift: [] } },
      ],
      { plan: planOf({ ...hidden(0), values }) },
    );

    expect(netlify.sites[0]?.variables).toMatchObject([
      { key: 'URL', secret: true, values: [{ value: 'canary-rotated-2c4e6a8b0d' }] },
      { key: 'MODE', secret: false },
      { key: 'VITE_ID', secret: false },
    ]);
  });

  it.each([
    ['a lost response', { chaos: [{ on: 'PUT /accounts/*/env/*', drop: true }] }],
    ['duplicate messages', { twice: true }],
  ])('converts the line’s own variable despite %s, and turning it off writes nothing', async (_name, trouble) => {
    const state = await play(op, [
      opened,
      { push: true, plan: planOf(hidden(0)), ...trouble, expect: { status: 'complete', drift: [] } },
      { push: true, expect: unchanged },
      { push: true, plan: planOf(op.line(0)), expect: unchanged },
    ]);

    expect([state.netlify.sites[0]?.variables[0]?.secret, op.stored(state)]).toEqual([true, [0]]);
  });

  it('restores the former value when the converting run fails', async () => {
    const state = await play(op, [
      opened,
      { push: true, plan: planOf(hidden(1), failingLine), expect: { lines: { it: 'rolled_back' }, notUndone: [] } },
      { push: true, plan: planOf(hidden(0)), expect: unchanged },
    ]);

    expect(op.stored(state)).toEqual([0]);
  });

  it('does not hide production’s value, and continues once a user has', async () => {
    const production = { key: 'URL', context: 'production', value: 'theirs' };
    const state = await play(
      op,
      [
        { edit: [{ 'netlify.set': production }] },
        { open: 'feat', expect: { lines: { it: { code: 'PROVIDER_CONFLICT', says: 'for good' } }, writes: 0 } },
        { edit: [{ 'netlify.set': { ...production, secret: true } }] },
        { command: 'apply', expect: { status: 'complete' } },
        closed,
      ],
      { plan: planOf(hidden(0)) },
    );

    expect(state.netlify.sites[0]?.variables).toMatchObject([{ values: [{ value: 'theirs' }] }]);
  });

  it.each([
    [{ context: 'dev', sensitive: true }, 'never hides'],
    [{ sensitive: ['URI'] }, 'not under `values`'],
  ])('refuses %j', async (params, says) => {
    const steps = [{ open: 'feat', expect: { problem: { code: 'PARAM_INVALID', says } } }];

    expect(op.stored(await play(op, steps, { plan: planOf({ ...op.line(0), ...params }) }))).toEqual([]);
  });
});

describe('the Netlify build that started before the write', () => {
  const cancel = 'POST /deploys/*/cancel';

  it.each([
    ['finishes by default', false, {}, 'building'],
    ['is canceled on request', true, { twice: true }, 'canceled'],
    [
      'is canceled despite a lost rebuild response',
      true,
      { chaos: [{ on: 'POST /sites/*/builds', drop: true }] },
      'canceled',
    ],
    ['is canceled despite a lost response', true, { chaos: [{ on: cancel, drop: true }] }, 'canceled'],
    [
      'is canceled despite a crash',
      true,
      { fault: { of: 'provider.fetch', line: 'redeploy:1', after: 4, is: 'before' } },
      'canceled',
    ],
    ['may have ended meanwhile', true, { chaos: [{ on: cancel, fail: { status: 400 } }] }, 'building'],
  ])('%s', async (_name, cancel_early_build, trouble, outcome) => {
    const { netlify } = await play(
      op,
      [
        opened,
        { edit: [{ 'netlify.push': { branch: 'feat', sha: 'of-a-fork', review: 99 } }, op.set(null)] },
        { command: 'apply', ...trouble, expect: { status: 'complete' } },
      ],
      { plan: planOf({ ...op.line(0), cancel_early_build }) },
    );

    expect(netlify.sites[0]?.deploys).toMatchObject([
      { review: 1, outcome: 'building', title: expect.stringContaining('Lockkeeper') },
      { review: 99, outcome: 'building' },
      { review: 1, outcome },
    ]);
  });
});
