/** Runs `lockkeeper drift` in a scenario, locally or as with `--installation`. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { type CommandRequest, sendCommand, waitForRunId } from '../../../functions/cli/backends/remote/command.ts';
import type { Caller } from '../../../functions/cli/backends/remote/identity.ts';
import { ingestCommand } from '../../../functions/cli/commands/release/drift-ingest.ts';
import { parseReadRequest, type ReadRequest } from '../../../functions/cli/drift/read-request.ts';
import { driftResult } from '../../../functions/cli/drift/result.ts';
import { documentOfLedger, documentOfScan } from '../../../functions/cli/drift/scan-document.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import { type Console, createConsole } from '../../../functions/cli/output/console.ts';
import type { Store } from '../../../functions/queries/reader.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { scopeName } from '../../../shared/plan/scope.ts';
import { createRedactor, type Redactor } from '../../../shared/redact/redactor.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { readFindings } from '../../../shared/store/scans/store-findings.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { stackAs } from '../../support/harness/cli-api.ts';
import { drainQueues, planPath, type ScenarioFixture } from '../fixture.ts';
import type { Step } from '../options.ts';

type Where = Pick<CommandRequest, 'environment' | 'branch' | 'commit'> & { readonly pullRequest?: number };

const repository = { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' };
const patience = { progress: { show: () => undefined, clear: () => undefined }, signal: AbortSignal.abort() };
const version = '0.0.0';

/** Reads the requested drift records and returns the command's result. */
export async function driftRead(
  fixture: ScenarioFixture,
  invocation: Invocation,
  where: Where,
  person: Caller['person'],
  step: Step,
): Promise<CommandResult> {
  const asked = parseReadRequest(invocation);
  const document = await (asked.read === 'state'
    ? stateOf(fixture, where, asked)
    : liveOf(fixture, invocation, where, asked, person, step));
  return driftResult({ document, read: asked.read }, invocation, { cwd: '/nowhere', ...consoleOf(fixture) });
}

/** `lockkeeper drift ingest`; a file is one of test/recordings. */
export function driftIngest(fixture: ScenarioFixture, invocation: Invocation): Promise<CommandResult> {
  const { recordings = join(import.meta.dirname, '..', '..', 'recordings') } = fixture;
  const inRecordings = (path: string): string => join(recordings, path);
  const { ingest = '', beside } = invocation;
  const named = {
    ...invocation,
    ingest: inRecordings(ingest),
    ...(beside === undefined ? {} : { beside: inRecordings(beside) }),
  };
  return ingestCommand(named, { cwd: inRecordings('.'), environment: {}, ...consoleOf(fixture), version });
}

export function consoleOf(fixture: ScenarioFixture): { readonly reporter: Console; readonly redactor: Redactor } {
  const write = (text: string) => void fixture.printed.push(text);
  const redactor = createRedactor();
  return { reporter: createConsole({ stdout: { write }, stderr: { write }, redactor, colour: false }), redactor };
}

function stateOf(
  fixture: ScenarioFixture,
  { environment, branch, pullRequest }: Where,
  asked: ReadRequest,
): Promise<ReadDocument> {
  const store: Store = fixture.house.world();
  const scope = scopeName({ pullRequest, branch, defaultBranch: repository.defaultBranch });
  const { plan } = readPlan(Buffer.from(fixture.plan), planPath, registry);
  if (!plan) throw new Error('the plan at hand cannot be read');
  const key = scopeKey({ repository: repository.id, plan: 'main', environment, scope });
  return documentOfLedger(store, { plan: 'main', environment, scope, key }, plan, asked, version);
}

async function liveOf(
  fixture: ScenarioFixture,
  { plan: path }: Invocation,
  where: Where,
  { line, ...asked }: ReadRequest,
  person: Caller['person'],
  step: Step,
): Promise<ReadDocument> {
  const store: Store = fixture.house.world();
  const documentOf = async (id: string): Promise<ReadDocument> => {
    const run = await fixture.house.run(id);
    return documentOfScan({ run, findings: await readFindings(store, run) }, asked, version);
  };
  if (fixture.scenario.host === 'machine') {
    const object = `plans/${createHash('sha256').update(fixture.plan).digest('hex')}.yaml`;
    await store.objects.put(object, fixture.plan, { ifAbsent: true });
    const slot = store.ids.fresh();
    const scan = { by: 'person', slot, ...(line === undefined ? {} : { lines: [line] }) } as const;
    const scope = scopeName({ ...where, pullRequest: where.pullRequest, defaultBranch: repository.defaultBranch });
    const plan = { name: 'main', path: planPath, object };
    const id = await createRun(store, slot, {
      purpose: { name: 'scan', scan },
      repository,
      plan,
      scope,
      options: { busy: 'fail' },
      ...where,
    });
    await drainQueues(fixture, step);
    return documentOf(id);
  }
  const about = {
    intent: 'drift',
    owner: demo.owner,
    name: demo.repository,
    path,
    reconcile: false,
    ...where,
  } as const;
  const id = await sendCommand(
    stackAs(fixture.house.world(), person.principal),
    line === undefined ? about : { ...about, only: line },
  );
  await drainQueues(fixture, step);
  return documentOf(await waitForRunId(store, id, patience));
}
