/** Runs a repository's workflow with `act`, on this machine and without containers. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { jobToken } from '../../support/ci/github-job-api.ts';
import { git, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { entryPointOf, manifest } from '../action/runner.ts';
import { type Ended, runProgram, type Variables } from './project.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const workflowPath = '.github/workflows/lockkeeper.yml';

interface WorkflowEvent {
  readonly name: string;
  readonly payload: object;
  /** The repository's folder, and the commit whose workflow runs. */
  readonly origin: string;
  readonly sha: string;
  /** `act` has no environments, so a run has the secrets of one. A job of another fails the test. */
  readonly environment: string;
  readonly secrets: Variables;
  readonly vars: Variables;
  /** The runner's variables. */
  readonly variables: Variables;
  /** Runs only this job. */
  readonly job?: string;
}

export interface WorkflowRun extends Ended {
  readonly jobs: readonly string[];
}

export interface Act {
  run(event: WorkflowEvent): Promise<WorkflowRun>;
  /** Interrupts Lockkeeper's step, as GitHub's runner does on a cancel. */
  cancel(): void;
}

const checkoutAction = `name: Checkout
description: Clones the test's repository in full.
inputs:
  ref: { description: The commit }
runs:
  using: composite
  steps:
    - shell: bash
      env: { REF: "\${{ inputs.ref || github.sha }}" }
      run: |
        git init --quiet --template= --initial-branch=master
        git remote add origin "$TEST_ORIGIN"
        git -c remote.origin.followRemoteHEAD=never fetch --quiet origin '+refs/heads/*:refs/remotes/origin/*' "$REF"
        git checkout --quiet --detach "$REF"
`;

const flags = (flag: string, values: Variables): string[] =>
  Object.entries(values).flatMap(([name, value]) => [flag, `${name}=${value}`]);

/** @param action the folder of the Action that `acme/lockkeeper` stands for. */
export function openAct(machine: Variables, action: string): Act {
  const top = scratchFolder();
  const stepPid = join(top, 'step.pid');
  writeFiles(top, {
    '.actrc': '-P ubuntu-latest=-self-hosted\n',
    'actions/checkout/action.yml': checkoutAction,
    // `act` copies an action for each job. This small one notes its process id, and starts the real one.
    'acme/lockkeeper/action.yml': readFileSync(join(root, 'action.yml')),
    'acme/lockkeeper/package.json': '{"type":"module"}',
    [`acme/lockkeeper/${manifest.runs.main}`]: `import { writeFileSync } from 'node:fs';
      writeFileSync(${JSON.stringify(stepPid)}, String(process.pid));
      await import(${JSON.stringify(entryPointOf(action))});`,
  });
  let runs = 0;

  async function run(event: WorkflowEvent): Promise<WorkflowRun> {
    const folder = mkdtempSync(join(top, 'run-'));
    const workflow = git(event.origin, 'show', `${event.sha}:${workflowPath}`);
    writeFiles(folder, { [workflowPath]: workflow, 'event.json': JSON.stringify(event.payload) });
    // Every action is mapped to a folder, so that `act` downloads none.
    const actions = [...workflow.matchAll(/uses: (([\w/-]+)@\w+)/g)].map(([, use, name]) => [use, `${top}/${name}`]);
    const own = { SHA_REF: event.sha, GITHUB_RUN_ID: String(++runs), TEST_ORIGIN: `file://${event.origin}` };
    const args = [
      ...[event.name, '--eventpath', 'event.json', '--actor', 'kim', '--json', '--no-skip-checkout'],
      ...['--no-cache-server', '--container-daemon-socket', '-', '--action-offline-mode'],
      // Lockkeeper must mask them itself.
      '--insecure-secrets',
      ...(event.job ? ['--job', event.job] : []),
      ...flags('--local-repository', Object.fromEntries(actions)),
      ...flags('--env', { ...event.variables, ...own }),
      ...flags('--secret', { ...event.secrets, GITHUB_TOKEN: jobToken }),
      ...flags('--var', event.vars),
    ];
    const offline = { ACT_DISABLE_VERSION_CHECK: '1', DOCKER_HOST: `unix://${top}/none.sock` };
    const ended = readLog(await runProgram('act', args, folder, { ...machine, ...offline, HOME: top }));
    const { jobs } = parse(workflow);
    const other = ended.jobs.find((id) => (jobs[id].environment ?? event.environment) !== event.environment);
    if (other) throw new Error(`${other} ran with the secrets of ${event.environment}:\n${ended.log}`);
    return ended;
  }

  return { run, cancel: () => void process.kill(Number(readFileSync(stepPid, 'utf8')), 'SIGINT') };
}

function readLog({ exit, log }: Ended): WorkflowRun {
  const records: Variables[] = log.split('\n').map((row) => (row.startsWith('{') ? JSON.parse(row) : { msg: row }));
  return {
    exit,
    log: records.map(({ msg }) => msg?.trimEnd()).join('\n'),
    jobs: records.flatMap(({ jobID, jobResult }) => (jobID && jobResult && jobResult !== 'skipped' ? [jobID] : [])),
  };
}
