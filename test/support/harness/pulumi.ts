/** The harness with the real Pulumi driver calling the fake Pulumi in process. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import { createProcessRunner } from '../../../functions/tool-job/process/run-tool.ts';
import { stack } from '../../../shared/iac/pulumi/op.ts';
import type { OpRegistry } from '../../../shared/model/op/op.ts';
import { exampleRegistry } from '../ports/example-op.ts';
import { inThisProcess } from '../tools/pulumi/in-this-process.ts';
import { type Backend, openBackend, type Properties, type PulumiFaults } from '../tools/pulumi/stack.ts';
import { putPolicy } from './approvals.ts';
import { commitOf, createHarness, type Harness, type HarnessOptions } from './harness.ts';
import { runRealJobs } from './real-jobs.ts';
import { stacksPolicy } from './stacks.ts';

export interface PulumiHarness {
  readonly harness: Harness;
  readonly backend: () => Backend;
  /** The program of a line's stack in a commit. */
  program(commit: string, line: string, written: object): void;
  mischief(more: PulumiFaults): void;
  edit(name: string, outputs: Properties | undefined): void;
  /** Variables that the policy must pass to the tool. */
  readonly environment: { readonly PULUMI_BACKEND_URL: string };
  /** The Pulumi command lines so far. */
  readonly calls: string[];
}

const withPulumi: OpRegistry = {
  find: (adapter, op) =>
    adapter === 'pulumi' ? (op === 'stack' ? stack : undefined) : exampleRegistry.find(adapter, op),
  adapters: () => [...exampleRegistry.adapters(), 'pulumi'],
  ops: (adapter) => (adapter === 'pulumi' ? ['stack'] : exampleRegistry.ops(adapter)),
};

export const pulumiLine = (id: string, more: object = {}) => ({
  id,
  adapter: 'pulumi',
  op: 'stack',
  path: `infra/${id}`,
  stack: 'dev',
  ...more,
});

export function createPulumiHarness(
  parts: HarnessOptions = {},
  mode: 'local' | 'installation' = 'installation',
): PulumiHarness {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-pulumi-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const states = join(folder, 'backend');
  mkdirSync(states);
  const backend = () => openBackend(states);
  backend().write('dev', { resources: [], outputs: {}, pending: [] });
  const environment = { PULUMI_BACKEND_URL: pathToFileURL(states).href };
  const harness = createHarness(mode, { registry: withPulumi, ...parts });
  putPolicy(harness, stacksPolicy({ env: environment }));
  const calls: string[] = [];
  // A line's `setup` runs in a real shell.
  runRealJobs(
    harness,
    folder,
    (options) => (call) =>
      call.program === 'pulumi'
        ? inThisProcess({ folder: options.cwd, environment: options.environment, calls })(call)
        : createProcessRunner(options)(call),
  );
  return {
    harness,
    backend,
    calls,
    environment,
    program: (commit, line, written) =>
      harness.code.commit(
        commitOf(commit),
        `infra/${line}/Pulumi.yaml`,
        JSON.stringify({ name: 'shop', runtime: 'yaml', ...written }),
      ),
    mischief: (more) => writeFileSync(join(states, 'mischief.json'), JSON.stringify(more)),
    edit(name, outputs) {
      const { [name]: held, ...rest } = backend().world();
      backend().setWorld(outputs === undefined ? rest : { ...rest, [name]: { ...held, ...outputs } });
    },
  };
}
