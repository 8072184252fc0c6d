import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import type { StackPlan, ToolFailure, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { inThisProcess } from '../../../test/support/tools/pulumi/in-this-process.ts';
import {
  type Backend,
  openBackend,
  type Properties,
  type PulumiFaults,
} from '../../../test/support/tools/pulumi/stack.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { createToolLog } from '../diagnostics/tool-log.ts';
import type { ApplyResult, PlanToApply, StackContext, StackDriver } from '../stack/driver.ts';
import { pulumiDriver } from './driver.ts';

/** Runs the Pulumi driver in this process against a fake Pulumi. */
export interface PulumiFixture {
  /** The command lines of all jobs so far. */
  readonly calls: string[];
  /** The warnings of all jobs so far. */
  readonly warnings: string[];
  readonly backend: () => Backend;
  /** Sets the project's `resources` and `outputs`. */
  program(written: object): void;
  mischief(more: PulumiFaults): void;
  edit(name: string, outputs: Properties | undefined): void;
  /** The last job's tool output. */
  log(): string;
  plan(more?: Partial<ToolWork>): Promise<StackPlan>;
  /** A job that applies what another has planned. */
  apply(plan: StackPlan, more?: Partial<ToolWork>): Promise<ApplyResult>;
  /** Plans and applies in one job. */
  planAndApply(more?: Partial<ToolWork>): Promise<ApplyResult>;
  failure(work: Promise<unknown>): Promise<ToolFailure>;
}

export const demo = (name: string, type = 'aws:s3/bucket:Bucket'): string => `urn:pulumi:dev::shop::${type}::${name}`;

export function openPulumiFixture(): PulumiFixture {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-pulumi-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [states, source] = [join(folder, 'backend'), join(folder, 'source')];
  for (const made of [states, source]) mkdirSync(made);
  const backend = () => openBackend(states);
  backend().write('dev', { resources: [], outputs: {}, pending: [] });
  const calls: string[] = [];
  const warnings: string[] = [];
  let jobs = 0;

  let log = createToolLog(usual);

  function job(more: Partial<ToolWork> = {}): StackDriver {
    const work = { ...usual, environment: { PULUMI_BACKEND_URL: pathToFileURL(states).href }, ...more };
    const own = join(folder, `job-${++jobs}`);
    mkdirSync(own);
    log = createToolLog(work);
    const place: StackContext = {
      machine: 'persistent',
      work,
      sleep: async () => undefined,
      source,
      root: source,
      folder: own,
      began: '2026-11-30T20:00:00.000Z',
      log,
      warn: ({ message }) => void warnings.push(message),
      run: inThisProcess({ folder: source, environment: work.environment, calls }),
    };
    return pulumiDriver(place);
  }

  const fixture: PulumiFixture = {
    calls,
    warnings,
    backend,
    program: (written) =>
      writeFileSync(join(source, 'Pulumi.yaml'), JSON.stringify({ name: 'shop', runtime: 'yaml', ...written })),
    mischief: (more) => writeFileSync(join(states, 'mischief.json'), JSON.stringify(more)),
    edit(name, outputs) {
      const { [name]: held, ...rest } = backend().world();
      backend().setWorld(outputs === undefined ? rest : { ...rest, [name]: { ...held, ...outputs } });
    },
    log: () => log.text(),
    async plan(more) {
      const driver = job(more);
      const version = await driver.version();
      await driver.prepare();
      return driver.plan(version);
    },
    async apply(plan, more) {
      const driver = job({ do: 'apply', ...more });
      await driver.version();
      await driver.prepare();
      const file = join(folder, `approved-${jobs}`);
      if (plan.saved !== undefined) writeFileSync(file, Buffer.from(plan.saved.bytes, 'base64'));
      const to: PlanToApply = {
        changes: JSON.parse(JSON.stringify(plan.changes)),
        ...(plan.saved === undefined ? {} : { file }),
      };
      return driver.apply(to);
    },
    async planAndApply(more) {
      const driver = job({ do: 'plan-and-apply', ...more });
      const version = await driver.version();
      await driver.prepare();
      const { changes } = await driver.plan(version);
      return driver.apply({ changes });
    },
    async failure(work) {
      const thrown = await work.then(
        () => undefined,
        (error: unknown) => error,
      );
      if (!(thrown instanceof ToolFailed)) throw thrown ?? new Error('nothing failed');
      return thrown.failure;
    },
  };
  return fixture;
}

const usual: ToolWork = {
  format: 1,
  do: 'plan',
  tool: 'pulumi',
  root: { path: 'infra', stack: 'dev', varFiles: [] },
  source: { object: 'sources/1', key: '', sha256: '' },
  variables: {},
  secretVariables: [],
  environment: {},
  mask: [],
  lock: true,
  drift: false,
  show: [],
  fingerprintKey: { id: 'a1b2c3d4', key: createHash('sha256').update('a key').digest('base64') },
  timeoutMs: 60_000,
};

/** One of the recordings of Pulumi 3.259.0. */
export const recording = (name: string): string =>
  readFileSync(new URL(`../../../test/recordings/pulumi/${name}`, import.meta.url), 'utf8');
