/** One redeploy per batch of lines (P8). */
import { z } from 'zod';
import type { OpCall } from '../../../../shared/model/op/call.ts';
import type { RedeployOp } from '../../../../shared/model/op/kinds.ts';
import type { Op, OpRegistry } from '../../../../shared/model/op/op.ts';
import { exampleRegistry } from '../../../support/ports/example-op.ts';
import { type Build, build, thing } from '../../../support/ports/example-provider.ts';
import { entriesIn, withSensitiveOp } from '../../property/observed-harness.ts';
import { pullHook } from '../hooks.ts';
import { type CrashScenario, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { applied, isComplete } from './releases.ts';

const site = 'site';

const buildsOf = async ({ http, context }: OpCall): Promise<Build[]> =>
  (await http.send({ method: 'GET', path: 'builds', answer: z.array(build) })).filter(({ sha }) => sha === context.sha);

/** A redeploy op whose builds capture the current values. */
const deployed: RedeployOp = {
  group: () => site,
  async run(written, _group, call) {
    const things = await call.http.send({
      method: 'GET',
      path: 'things',
      query: { place: call.identity['place'] },
      answer: z.array(thing),
    });
    const newest = (await buildsOf(call)).at(-1);
    const missing = things.filter(
      ({ id, name, value }) => written.some((one) => one.id === id) && newest?.values[name] !== value,
    );
    if (missing.length === 0) return newest !== undefined;
    await call.http.send({
      method: 'POST',
      path: 'builds',
      body: { name: site, sha: call.context.sha },
      answer: build,
    });
    return true;
  },
  async outputs(_group, call) {
    const newest = (await buildsOf(call)).at(-1);
    return newest && { url: `https://${newest.sha.slice(0, 7)}.example.test` };
  },
};

const careful = withSensitiveOp(exampleRegistry);
export const registry: OpRegistry = {
  ...careful,
  find(adapter, name) {
    const op = careful.find(adapter, name);
    return op && ({ ...op, redeploy: deployed } as Op);
  },
};

const where = { pull: 7, commit: 'two', things: ['a', 'b', 'c'] };

/** Checks that the latest build has the current values and that no redeploy is due. */
export function deployedAsWritten({ harness }: Simulator): string[] {
  const newest = harness.provider.builds.at(-1)?.values ?? {};
  const stale = harness.provider.things().filter(({ name, value }) => newest[name] !== value);
  const marked = entriesIn(harness).filter(({ redeployDue }) => redeployDue !== undefined);
  return [
    ...stale.map(({ name, value }) => `P8: ${name}=${value} is written, and what is deployed last has ${newest[name]}`),
    ...marked.map(({ key }) => `P8: ${key} is still marked for redeploy`),
  ];
}

const beforehand = new WeakMap<Simulator, number>();

export const redeploy: CrashScenario = {
  name: 'redeploy',
  about: 'Two lines share a redeploy, and a third uses its output and needs a second one.',
  world: () => ({ registry }),
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before(simulator) {
    await applied([{ id: 'a', things: { a: '1' } }])(simulator);
    beforehand.set(simulator, simulator.harness.provider.builds.length);
  },
  async play(simulator) {
    simulator.harness.pull(7, 'two', [
      { id: 'a', things: { a: '2' } },
      { id: 'b', things: { b: { from: 'a.id' } } },
      { id: 'c', things: { c: { from: 'b.url' } } },
    ]);
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    const { mayFail, overtaken, fault, call } = befallen;
    if (mayFail || overtaken) return isComplete(simulator, befallen);
    const builds = simulator.harness.provider.builds.length - (beforehand.get(simulator) ?? 0);
    const doubled = fault === 'twice' && call === 'provider.send' ? 1 : 0;
    return [
      ...isComplete(simulator, befallen),
      ...deployedAsWritten(simulator),
      ...(builds === 2 || builds === 2 + doubled ? [] : [`P8: ${builds} deployments for two batches`]),
    ];
  },
  where,
};
