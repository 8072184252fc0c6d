/** Drives one workload through the emulator, and judges what the functions asked of AWS and of the providers. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { entries } from '../../infra/bundle.ts';
import type { JudgedCall } from '../../infra/local/iam/enforcer.ts';
import { judge } from '../../infra/local/iam/evaluate.ts';
import type { Grant } from '../../infra/local/iam/grant.ts';
import { type Sim, startSim } from '../../infra/simulator/sim.ts';
import type { Exchange } from '../../infra/simulator/wire/exchange.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../e2e/harness/harness.ts';
import { hastyJob } from '../e2e/harness/hasty-job.ts';
import { recordedTool } from '../support/tools/terraform/play.ts';
import { drive } from './drive.ts';
import { driveStacks, stackPlay } from './drive-stacks.ts';
import { reasons } from './iam/unused.ts';
import { meant, notDriven, unpublished } from './published/assumptions.ts';
import { judgeTraffic, type TrafficVerdict } from './published/judge-traffic.ts';

let folder: string;
let sim: Sim;
let harness: EmulatorHarness;
let grants: Grant[];
let calls: readonly JudgedCall[];
let traffic: TrafficVerdict;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-iam-'));
  const tool = recordedTool(folder, stackPlay);
  const exchanges: Exchange[] = [];
  sim = await startSim({ watch: (exchange) => void exchanges.push(exchange) });
  harness = await openEmulatorHarness({
    sim,
    toolPath: `${tool.bin}:${process.env['PATH']}`,
    toolProgram: await hastyJob(),
  });
  await drive(harness);
  await driveStacks(harness, tool);
  // The state machine's role also holds what AWS needs for its logs and traces, which the emulator does not write.
  grants = harness.emulator
    .grants()
    .filter(({ entry, action }) => entry !== 'state-machine' || !/^(logs|xray):/.test(action));
  calls = harness.emulator.judged();
  traffic = await judgeTraffic(sim, exchanges);
});
afterAll(async () => {
  await harness?.stop();
  await sim?.stop();
  rmSync(folder, { recursive: true, force: true });
});

// The emulator enforces the roles. The workload uses every grant, to show that they allow no more than is needed.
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

describe('provider traffic', () => {
  it('deviates from the specs only as documented in assumptions', () => {
    expect(traffic.departures).toEqual(Object.keys(meant).sort());
  });

  it('is validated unless an assumption covers it', () => {
    expect(traffic.unchecked).toEqual(Object.keys(unpublished).sort());
  });

  it('covers every request that the adapters and GitHub client can send', () => {
    expect(traffic.unsent.toSorted()).toEqual(Object.keys(notDriven).sort());
  });

  it('cites only assumptions that exist', () => {
    for (const [what, number] of [meant, unpublished, notDriven].flatMap((list) => Object.entries(list))) {
      const routes = readFileSync(
        new URL(`../../infra/simulator/${what.split(' ')[0]}/routes.ts`, import.meta.url),
        'utf8',
      );
      expect(routes, what).toMatch(new RegExp(`^ \\* - ${number} `, 'm'));
    }
  });
});

/** Function, action, and the resource without account, region and the hash in its name. */
const nameOf = ({ entry, action, resource }: Grant): string =>
  `${entry} ${action} ${resource.replace(/^arn:aws:\w*:[\w-]*:\d*:/, '').replace(/[0-9A-Fa-f]{8}(?=$|[/:])/, '')}`;
