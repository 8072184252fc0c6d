import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { simWorld } from '../../../test/contract/sim-world.ts';
import type { Params } from '../../model/config/plan.ts';
import type { LastWrite, OpCall } from '../../model/op/call.ts';
import { branch } from './branch.ts';

let world: Awaited<ReturnType<typeof simWorld>>;
let call: OpCall;
beforeEach(async () => {
  world = await simWorld(branch, { project: demo.neonProject });
  call = { ...world.call, identity: await branch.identity(world.call) };
});
afterEach(() => world.stop());

/** One attempt at the line. With `id`, the ledger holds that branch. */
async function attempt(params: Params, id?: string, lastWrite: LastWrite = {}) {
  const resolved = resolve({ name: 'feat', ...params });
  const ledger = id && { recorded: new Map([['branch:feat', id]]), lastWrites: new Map([['branch:feat', lastWrite]]) };
  const reading = await branch.read(resolved, { ...call, ...ledger });
  return branch.apply(resolved, reading, branch.diff(resolved, reading, context), call);
}

const created = () => world.sim.state().neon.projects[0]?.branches[1];
const restores = (): number => world.sim.writes().filter(({ path }) => path.endsWith('/restore')).length;

describe('reset_on', () => {
  it('[MUT-245] is sent once, however many attempts the line takes, and changes `last_reset`', async () => {
    expect(await attempt({ reset_on: 1 })).toMatchObject({ outputs: { last_reset: 'never' } });
    const before = { recall: { reset_on: '1', last_reset: 'never' } };
    await attempt({ reset_on: 2 }, created()?.id, before);
    const again = await attempt({ reset_on: 2 }, created()?.id, { ...before, updatingSince: 0 });
    expect(again).toMatchObject({ done: true, outputs: { last_reset: expect.stringMatching(/^\d{4}-/) } });
    expect(restores()).toBe(1);
  });

  it('[MUT-246] never resets a branch that someone else created [SEC-245]', async () => {
    await attempt({ reset_on: 2 }, world.sim.control.edit('neon.create', { name: 'feat' }).id);
    expect(restores()).toBe(0);
  });

  it('is refused with `schema_only`, and cannot use an output', () => {
    expect(() => branch.defaults({ reset_on: 1, schema_only: true }, context)).toThrow("copy the parent's rows");
    expect(branch.params.safeParse({ reset_on: '${lines.db.host}' }).success).toBe(false);
  });
});

describe('schema_only', () => {
  it('copies only the schema', async () => {
    await attempt({ schema_only: true });
    expect(created()).toMatchObject({ parentId: undefined, schemaFrom: demo.neonRootBranch });
  });

  it('does not make a root branch deletable that someone else created [SEC-246]', async () => {
    const body = { branch: { name: 'feat', init_source: 'schema-only' } };
    const path = `/projects/${demo.neonProject}/branches`;
    await call.http.send({ method: 'POST', path, body, answer: z.unknown() });
    const resource = { key: 'branch:feat', id: created()?.id ?? '', hash: '', label: '' };
    await expect(branch.destroy(resource, call)).rejects.toThrow('it is the root branch');
  });

  it('warns that an existing branch holds data', async () => {
    await attempt({});
    const { warnings } = await branch.read(resolve({ name: 'feat', schema_only: true }), call);
    expect(warnings).toMatchObject([{ code: 'PARAM_IGNORED', message: expect.stringContaining('with data') }]);
  });
});
