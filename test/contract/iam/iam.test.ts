import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { entries } from '../../../infra/bundle.ts';
import type { Template } from '../../../infra/template.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { propertiesOf } from '../../support/template/reading.ts';
import { recordedTool } from '../../support/tools/terraform/play.ts';
import { drive } from '../drive.ts';
import { driveStacks, stackPlay } from '../drive-stacks.ts';
import { type AwsCall, callsOf } from './call.ts';
import { judge, missingStatement } from './evaluate.ts';
import { callsOfPlatform, type Grant, grantsOf, jobsOf, stateMachinesOf } from './grant.ts';
import { openRecorder, type Recorder } from './recorder.ts';
import { reasons } from './unused.ts';

const hastyJob = fileURLToPath(new URL('./hasty-job.fixture.ts', import.meta.url));

/** Emulators do not enforce IAM, so this records every call and evaluates it against the template's roles. */
let folder: string;
let harness: EmulatorHarness;
let recorder: Recorder;
let grants: Grant[];
let calls: AwsCall[];

beforeAll(async () => {
  recorder = await openRecorder([...entries, 'plan-job', 'apply-job']);
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-iam-'));
  const tool = recordedTool(folder, stackPlay);
  harness = await openEmulatorHarness({ template: throughRecorder, toolPath: `${tool.bin}:${process.env['PATH']}`, toolProgram: hastyJob });
  recorder.sendTo(harness.stack.environment);
  await drive(harness);
  await driveStacks(harness, tool);
  const named = { template: harness.template, physical: (id: string) => harness.stack.physical(id) };
  grants = grantsOf(named);
  const machines = stateMachinesOf(named);
  const all = [...recorder.requests().flatMap((request) => callsOf(request, machines)), ...callsOfPlatform(named)];
  // Deduplicate calls before evaluating them.
  calls = [...new Map(all.map((call) => [JSON.stringify(call), call])).values()];
}, 420_000);
afterAll(async () => {
  await harness?.stop();
  rmSync(folder, { recursive: true, force: true });
  await recorder?.stop();
});

describe('AWS calls from functions', () => {
  it('are recorded and forwarded for every function', () => {
    expect(recorder.failures()).toEqual([]);
    expect([...new Set(recorder.requests().map(({ caller }) => caller))].sort()).toEqual([...entries, 'plan-job', 'apply-job'].sort());
  });

  it("are allowed by each function's role", () => {
    const denied = calls.filter((call) => !judge(grants, call).allowed);
    expect([...new Set(denied.map((call) => `${call.caller} ${call.action} ${call.resource}: it lacks ${missingStatement(call)}`))]).toEqual([]);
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

/** Gives each function and tool job its own recorder endpoint. */
function throughRecorder(template: Template): Template {
  const jobs = jobsOf(template).map(({ entry, id, project }) => {
    const { EnvironmentVariables } = project.Environment;
    const own = { Name: 'AWS_ENDPOINT_URL_S3', Value: recorder.variablesOf(entry)['AWS_ENDPOINT_URL_S3'] };
    return [
      id,
      { ...template.Resources[id], Properties: { ...project, Environment: { ...project.Environment, EnvironmentVariables: [...EnvironmentVariables, own] } } },
    ];
  });
  const resources = Object.entries(template.Resources).map(([id, resource]) => {
    const entry = resource.Metadata?.['lockkeeper:entry'];
    if (typeof entry !== 'string') return [id, resource];
    const { Variables } = propertiesOf(template, id)['Environment'] as { Variables: object };
    return [id, { ...resource, Properties: { ...resource.Properties, Environment: { Variables: { ...Variables, ...recorder.variablesOf(entry) } } } }];
  });
  return { ...template, Resources: Object.fromEntries([...resources, ...jobs]) } as Template;
}
