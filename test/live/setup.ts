import type { TestProject } from 'vitest/node';
import { startSim } from '../../infra/simulator/sim.ts';
import { providerContracts } from '../contract/provider-contracts.ts';
import { type Accounts, accountsOf } from './accounts.ts';
import { fakeVariables } from './fakes.ts';

declare module 'vitest' {
  interface ProvidedContext {
    readonly accounts: Accounts;
  }
}

/** Chooses the accounts once, before any test file can change the environment, and reports the choice after the run. */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const sim = process.env['LOCKKEEPER_LIVE_FAKES'] ? await startSim() : undefined;
  for (const { live } of providerContracts) sim?.control.set(live.simSettings ?? {});
  const accounts = accountsOf(
    sim ? { ...fakeVariables(sim), AWS_ENDPOINT_URL: process.env['AWS_ENDPOINT_URL'] } : process.env,
  );
  project.provide('accounts', accounts);
  return async () => {
    await sim?.stop();
    const lines = accounts.skipped.map((reason) => `Skipped ${reason}.`);
    if (sim) lines.push('LOCKKEEPER_LIVE_FAKES is set: no real account was used.');
    if (!accounts.aws && accounts.providers.length === 0)
      lines.push('No account is configured, so nothing was tested. See test/live/README.md.');
    process.stdout.write(`${lines.join('\n')}\n`);
  };
}
