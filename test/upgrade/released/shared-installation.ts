/** An in-memory installation with real Neon requests and two repositories. It runs the code of any checkout, to record a fixture or to open one. */
import { z } from 'zod';
import type { Sim } from '../../../infra/simulator/sim.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import type { Harness, HarnessOptions } from '../../support/harness/harness.ts';
import { fixture } from '../fixture.ts';

export const sharedFixture = fixture.omit({ pull: true }).extend({
  /** The parts of the simulator's state that changed. */
  cloud: z.looseObject({}),
  /** The changes in the plan file, by commit name. */
  commits: z.record(z.string(), z.array(z.looseObject({}))),
  /** The tip of `main`. */
  main: z.string(),
  /** Pull requests. Those of the second repository have {@link secondPull} added to the key. */
  pulls: z.record(z.string(), z.strictObject({ commit: z.string(), open: z.boolean() })),
});
export type SharedFixture = z.infer<typeof sharedFixture>;

const second: Repository = { id: '7202', owner: 'acme', name: 'admin', defaultBranch: 'main' };
export const secondPull = 100;
const providers = { neon: { project: 'calm-river-12345678' } } as const;

export interface SharedInstallation extends Pick<SharedFixture, 'commits' | 'pulls'> {
  readonly harness: Harness;
  readonly sim: Sim;
  commit(name: string, changes: readonly object[]): void;
  setPull(key: number, commit: string, open: boolean): void;
  /** Sets the pull request's state, sends its webhook and drains the queues. */
  pull(key: number, commit: string, open?: boolean): Promise<void>;
}

export async function openSharedInstallation(
  checkout: string,
  options: HarnessOptions = {},
  /** The checkout's name for the mode. Up to 0.1.0 it was `deployed`. */
  mode = 'installation',
): Promise<SharedInstallation> {
  const { createHarness, commitOf, planOf, planPath, mona }: typeof import('../../support/harness/harness.ts') =
    await import(`${checkout}/test/support/harness/harness.ts`);
  const { things }: typeof import('../../support/ports/example-op.ts') = await import(
    `${checkout}/test/support/ports/example-op.ts`
  );
  const { startSim }: typeof import('../../../infra/simulator/sim.ts') = await import(
    `${checkout}/infra/simulator/sim.ts`
  );
  const { opBinder }: typeof import('../../../shared/adapters/bind.ts') = await import(
    `${checkout}/shared/adapters/bind.ts`
  );
  const { registry }: typeof import('../../../shared/adapters/registry.ts') = await import(
    `${checkout}/shared/adapters/registry.ts`
  );

  const harness: Harness = createHarness(mode as Harness['mode'], {
    ...options,
    registry: {
      find: (adapter, op) =>
        (adapter === 'example' ? things : registry.find(adapter, op)) as ReturnType<typeof registry.find>,
      adapters: () => ['example', ...registry.adapters()],
      ops: (adapter) => (adapter === 'example' ? ['things'] : registry.ops(adapter)),
    },
    overridePorts({ bindOp, codeHost, redactor, clock, timing }) {
      const never = (): AbortSignal => new AbortController().signal;
      const bindNeon = opBinder({
        baseUrls: { NEON_API_URL: sim.urls.neon },
        redact: redactor.mask,
        clock,
        timeoutMs: timing.httpTimeout,
        deadline: never,
      });
      return {
        bindOp: (op, binding) => (op.adapter === 'neon' ? bindNeon : bindOp)(op, binding),
        codeHost: {
          ...codeHost,
          pullRequest: (repository, number) =>
            codeHost.pullRequest(repository, number + (repository.id === second.id ? secondPull : 0)),
        },
      };
    },
  });
  const sim = await startSim({ now: harness.clock.now });
  harness.secrets.set('NEON_API_KEY', 'neon-key-of-the-fixture');
  const commits: SharedFixture['commits'] = {};
  const pulls: SharedFixture['pulls'] = {};

  function commit(name: string, changes: readonly object[]): void {
    commits[name] = changes as SharedFixture['commits'][string];
    harness.code.commit(commitOf(name), planPath, planOf(changes, { providers }));
    const approvers = [{ github: 'kim', aws: 'arn:aws:iam::123456789012:user/kim' }];
    harness.code.commit(
      commitOf(name),
      'lockkeeper.yaml',
      JSON.stringify({ version: 1, environments: { production: { approvers } } }),
    );
  }

  function setPull(key: number, name: string, open: boolean): void {
    pulls[key] = { commit: name, open };
    const number = key % secondPull;
    harness.code.pulls.set(key, { number, open, head: { sha: commitOf(name), branch: `feat-${number}`, fork: false } });
  }

  async function pull(key: number, name: string, open = true): Promise<void> {
    setPull(key, name, open);
    const number = key % secondPull;
    const pullRequest = { number, headSha: commitOf(name), headBranch: `feat-${number}`, fork: false };
    const from = key > secondPull ? { ...mona, repository: second } : mona;
    await harness.happens({
      format: 1,
      event: 'pull_request',
      action: open ? 'synchronize' : 'closed',
      ...from,
      pullRequest,
    });
    await harness.quiet();
  }

  return { harness, sim, commits, pulls, commit, setPull, pull };
}
