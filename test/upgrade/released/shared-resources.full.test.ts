import { expect, it } from 'vitest';
import { isDrawn } from '../../support/search-size.ts';
import { upgraded } from './upgraded-installation.ts';

const faults = ['before', 'after', 'lost'] as const;

it.each(faults)(
  'production keeps what it uses if any call of the first run after the upgrade fails (%s)',
  { timeout: 300_000 },
  async (fault) => {
    const { harness, sim, close, live, destroyProduction, claims } = await upgraded(
      'production uses a preview and writes nothing',
      200,
    );
    const [back, cloud, before] = [harness.keep(), sim.state(), live()];
    await close(1);
    const calls = harness.fates.calls.length;
    expect(calls).toBeGreaterThan(50);
    for (let call = 0; call < calls; call++) {
      if (!isDrawn(call + faults.indexOf(fault), faults.length)) continue;
      back();
      sim.control.reset(cloud);
      harness.fates.plan(call, fault);
      await close(1);
      await harness.sweep();
      expect(live(), harness.fates.met()).toEqual(before);
      const met = harness.fates.met();
      harness.fates.forget(0);
      await destroyProduction();
      expect([live(), claims()], met).toEqual([[], []]);
    }
  },
);
