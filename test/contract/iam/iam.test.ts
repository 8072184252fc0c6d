import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { entries } from '../../../infra/bundle.ts';
import type { JudgedCall } from '../../../infra/local/iam/enforcer.ts';
import { judge } from '../../../infra/local/iam/evaluate.ts';
import type { Grant } from '../../../infra/local/iam/grant.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { recordedTool } from '../../support/tools/terraform/play.ts';
import { drive } from '../drive.ts';
import { driveStacks, stackPlay } from '../drive-stacks.ts';
import { reasons } from './unused.ts';

const hastyJob = fileURLToPath(new URL('./hasty-job.fixture.ts', import.meta.url));

/** The emulator enforces the roles. This workload uses every grant, to show that the roles allow no more than is needed. */
let folder: string;
let harness: EmulatorHarness;
let grants: Grant[];
let calls: readonly JudgedCall[];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-iam-'));
  const tool = recordedTool(folder, stackPlay);
  harness = await openEmulatorHarness({ toolPath: `${tool.bin}:${process.env['PATH']}`, toolProgram: hastyJob });
  await drive(harness);
  await driveStacks(harness, tool);
  // The state machine's role also holds what AWS needs for its logs and traces, which the emulator does not write.
  grants = harness.emulator
    .grants()
    .filter(({ entry, action }) => entry !== 'state-machine' || !/^(logs|xray):/.test(action));
  calls = harness.emulator.judged();
}, 420_000);
afterAll(async () => {
  await harness?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe('AWS calls from functions', () => {
  it('are judged for every role', () => {
    expect([...new Set(calls.map(({ caller }) => caller))].sort()).toEqual(
      [...entries, 'plan-job', 'apply-job', 'state-machine', 'scheduler'].sort(),
    );
  });

  it("are allowed by each function's role", () => {
    expect(calls.filter(({ allowed }) => !allowed)).toEqual([]);
  });

  it('use every grant, except documented ones [SEC-107]', () => {
    const used = new Set(calls.flatMap((call) => judge(grants, call).by));
    const unused = grants.filter((grant) => !used.has(grant)).map(nameOf);
    expect(unused.sort()).toEqual(Object.keys(reasons).sort());
  });

  it('have no redundant grants', () => {
    const used = new Set(calls.flatMap((call) => judge(grants, call).by));
    const missed = [...used].filter((grant) => {
      const rest = grants.filter((one) => one !== grant);
      return calls.every((call) => judge(rest, call).allowed);
    });
    expect(missed.map(nameOf)).toEqual([]);
  });
});

/** Function, action, and the resource without account, region and the hash in its name. */
const nameOf = ({ entry, action, resource }: Grant): string =>
  `${entry} ${action} ${resource.replace(/^arn:aws:\w*:[\w-]*:\d*:/, '').replace(/[0-9A-Fa-f]{8}(?=$|[/:])/, '')}`;
