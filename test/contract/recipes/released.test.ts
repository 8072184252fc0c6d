/** `released.json` has what the last release stored for each recipe's example line, and the fake's objects at that moment. Never regenerate it. */
import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import type { RestObject } from '../../../infra/simulator/rest/state.ts';
import type { LiveResource } from '../../../shared/model/op/resource.ts';
import { cases } from './cases.ts';
import { bindLine, startRecorder } from './lifecycle.ts';

const released: Record<string, { resource: LiveResource; objects: RestObject[] }> = JSON.parse(
  readFileSync(new URL('released.json', import.meta.url), 'utf8'),
);
const { sim } = await startRecorder();
afterAll(() => sim.stop());

it.each(Object.entries(released))(
  'a released entry of %s is found without drift, updated and removed',
  async (name, { resource, objects }) => {
    sim.control.reset();
    const state = sim.state();
    sim.control.reset({ ...state, rest: { ...state.rest, objects } });
    const { op, call, apply } = await bindLine(sim, name, 3);
    const { key, id, hash } = resource;
    expect((await apply('unchanged')).resource).toMatchObject({ key, id, ...(name !== 'stripe.price' && { hash }) });
    // A price's hash no longer covers its lookup key. The engine then compares the recorded fields, through this lookup.
    expect(await op.lookup(resource, call)).toMatchObject({ id, hash });

    const { update, remains = false } = cases[name] ?? {};
    if (update)
      expect((await (await bindLine(sim, name, 3, update)).apply('update')).resource).toMatchObject({ key, id });
    await op.destroy(resource, call);
    expect((await op.lookup(resource, call)) !== undefined).toBe(remains);
  },
);
