/** Runs Conftest jobs in the in-memory harness: the real driver, with the fake Conftest or the installed one. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeWork } from '../../../functions/tool-job/job.ts';
import { packPlanJson } from '../../../functions/tool-job/process/plan-json.ts';
import type { ToolExit } from '../../../functions/tool-job/process/run-tool.ts';
import type { Json } from '../../../shared/json/json-value.ts';
import type { JobWork, StackPlan, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { fakeConftest } from '../tools/conftest/fake.ts';
import { commitOf, type Harness } from './harness.ts';

export interface ConftestRig {
  /** Replaces how Conftest ends, or kills its job. */
  instead: ToolExit | 'dies' | undefined;
  /** The work of each Conftest job so far. */
  jobs(): JobWork[];
}

/** Call it after the harness has its other tools. A fake stack's plan then has a JSON form too. */
export function conftestOn(harness: Harness, program: 'fake' | 'real' = 'fake'): ConftestRig {
  const other = harness.runner.tool;
  const isConftest = ({ tool }: JobWork): boolean => tool === 'conftest';
  const rig: ConftestRig = {
    instead: undefined,
    jobs: () => harness.runner.began.map(({ work }) => work).filter(isConftest),
  };
  harness.runner.tool = async (work, at) => {
    if (!isConftest(work)) {
      const ended = await other(work, at);
      const isPlan = typeof ended === 'object' && ended.did === 'planned' && work.keepsJson;
      return isPlan ? { ...ended, plan: { ...ended.plan, json: terraformJson(work, ended.plan) } } : ended;
    }
    const { instead } = rig;
    if (instead === 'dies') return instead;
    const path = mkdtempSync(join(tmpdir(), 'lockkeeper-conftest-'));
    const guard = { watch: () => undefined, unwatch: () => undefined };
    return executeWork(work, {
      folder: { path, jobId: path, guard, remove: async () => rmSync(path, { recursive: true }) },
      object: async (name) => harness.bucket.bodies(name).at(-1),
      path: process.env['PATH'] ?? '',
      began: new Date(harness.clock.now()).toISOString(),
      ending: new AbortController().signal,
      graceMs: 0,
      sleep: async () => undefined,
      ...(program === 'fake' && {
        runs:
          ({ cwd }) =>
          async ({ args }) =>
            instead ?? fakeConftest(cwd, args),
      }),
    }) as Promise<ToolOutcome>;
  };
  return rig;
}

/** The parts of `terraform show -json` that the test policies read. */
function terraformJson({ variables, secretVariables }: ToolWork, { changes }: StackPlan): string {
  const json: Json = {
    format_version: '1.2',
    resource_changes: changes.map(({ address, actions }) => {
      const name = address.slice('thing.'.length);
      const after = actions.join() === 'delete' ? null : { value: variables[name] ?? null };
      return { address, change: { actions, after, after_sensitive: { value: secretVariables.includes(name) } } };
    }),
  };
  return packPlanJson(Buffer.from(JSON.stringify(json)), json, String)?.toString('base64') ?? '';
}

let commits = 0;

/** Moves the default branch to a new commit with these settings for production, and these other files. */
export function putRego(harness: Harness, files: Readonly<Record<string, string>>, production: object = {}): void {
  const tip = commitOf(`rego ${++commits}`);
  const policy = {
    version: 1,
    events: { pull_request: [] },
    environments: { production: { conftest: {}, ...production } },
  };
  for (const [path, text] of Object.entries({ [policyPath]: JSON.stringify(policy), ...files }))
    harness.code.commit(tip, path, text);
  harness.code.tips.set('main', tip);
}
