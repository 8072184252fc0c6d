/** The contract of `Op.copies` against a provider's account. It copies only a database that it has created. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { context, resolve } from '../../infra/adapter-testing/contract/op-contract.ts';
import { registry } from '../../shared/adapters/registry.ts';
import { type DatabaseAddress, databaseAddress } from '../../shared/model/op/database.ts';
import type { CopyProgress } from '../../shared/model/op/database-copy.ts';
import type { Applied } from '../../shared/model/op/resource.ts';
import { uniqueName } from '../contract/aws-target.ts';
import { contractOf } from '../contract/provider-contracts.ts';
import type { ProviderAccount } from './accounts.ts';
import { connect } from './provider-trial.ts';

export function describeCopyContract(account: ProviderAccount): void {
  for (const [opName, paramsFor] of Object.entries(contractOf(account.adapter)?.live.lines ?? {})) {
    const op = registry.find(account.adapter, opName);
    if (!op?.copies) continue;
    const { copies } = op;

    describe(`the copies of ${account.adapter}.${opName}`, () => {
      it('survive a lost answer, have their own password, and are removed', async () => {
        const params = paramsFor(uniqueName());
        const world = connect(op, params, account);
        const call = { ...world.call, identity: await op.identity(world.call) };
        const name = uniqueName();
        onTestFinished(() => copies.remove(name, call).finally(() => world.stop()));
        const resolved = resolve(op.defaults(params, context));
        let applied: Applied;
        do {
          const reading = await op.read(resolved, call);
          applied = await op.apply(resolved, reading, op.diff(resolved, reading, context), call);
        } while (!applied.done);
        const url = String(applied.outputs[op.databases?.urlOutput ?? '']);
        const address = databaseAddress(url) as DatabaseAddress;
        const source = await copies.findSource(address, call);
        expect(source).toMatchObject({ id: applied.resources[0]?.id, readOnly: false });

        const login = { role: address.user, database: address.database };
        const request = { name, source: source?.id ?? '', ...login, expiresAt: call.now() + 3_600_000 };
        world.loseNextAnswer();
        let progress: CopyProgress;
        do progress = await copies.create(request, call);
        while (progress.is === 'waiting');
        if (progress.is !== 'ready') throw new Error(progress.why);
        const { password, host, port } = progress.copy;
        const again = await copies.create(request, call);
        // Booleans, so that a failure prints no password.
        expect([url.includes(password), again.is === 'ready' && again.copy.password === password]).toEqual([
          false,
          true,
        ]);
        expect((await copies.findSource({ ...address, host, port }, call))?.id).not.toBe(source?.id);

        await copies.remove(name, call);
        expect(await copies.findSource({ ...address, host, port }, call)).toBeUndefined();
      });
    });
  }
}
