/** A user with a repository, who knows Lockkeeper only by its command line and by what it prints. */
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import { type Caller, caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { type Ci, checkName, startCi } from './ci.ts';
import { adviceIn, checkReport, type Outcome } from './outcome.ts';
import type { Release, Row, Target } from './row.ts';

export const plans = { main: 'release.plan.yaml', other: 'other.plan.yaml' } as const;

export interface Commit extends Release {
  /** The line's id. */
  readonly id: string;
  readonly plan: keyof typeof plans;
  /** More keys of the line. */
  readonly keys?: object;
}

export interface Project {
  readonly row: Row;
  readonly target: Target;
  readonly git: Caller['git'];
  commit(commit: Commit): void;
  /** Deletes every branch but `main` with its commits, as a squash merge does. Returns the folder of a clone that still has them. */
  dropBranches(): string;
  /** Pushes a policy whose environments wait for a check. */
  requireCheck(): Promise<Ci>;
  /** The next command must say that it waits for checks, and `act` runs while it does. */
  duringNextWait(act: () => Promise<void>): void;
  /** Adds a heading to the transcript, which a failed test prints. */
  note(text: string): void;
  /** Runs a command to its end: approves what it asks for, and does its manual steps. */
  run(...args: string[]): Promise<Outcome>;
  /** The same, and expects exit code 0. */
  succeed(...args: string[]): Promise<Outcome>;
  versions(): Promise<string[]>;
}

export async function openProject(row: Row, { onTestFinished, onTestFailed }: TestContext): Promise<Project> {
  const user = caller(process.env['LOCKKEEPER_TEST_CLI'] || (await packCli(generousTiming)).main);
  const transcript: string[] = [];
  onTestFinished(() => user.remove());
  onTestFailed(({ task }) => console.error([task.fullTestName, ...transcript].join('\n')));
  const outside = scratchFolder(onTestFinished);
  const target = await row.open({ checkout: user.folder, outside, afterTest: onTestFinished });
  Object.assign(user.environment, { HOME: outside, NO_COLOR: '1' }, target.variables);
  user.git('branch', '--move', 'main');
  commitFiles(user.folder, { '.gitignore': '.lockkeeper\n', 'lockkeeper.yaml': policyOf(target.policy) });
  const origin = join(outside, 'origin.git');
  user.git('clone', '--quiet', '--bare', '.', origin);
  user.git('remote', 'add', 'origin', origin);
  user.git('fetch', '--quiet', 'origin');
  let duringWait: (() => Promise<void>) | undefined;

  async function once(args: readonly string[]): Promise<Outcome> {
    const before = await target.read();
    const flags = (target.flags ?? []).filter((flag) => !args.includes(flag));
    transcript.push(`$ lockkeeper ${args.join(' ')}`);
    const { says, ended } = user.start(...args, ...flags);
    if (duringWait) await says(/Waiting for checks/).then(duringWait);
    duringWait = undefined;
    const { exit, stdout, stderr } = await ended;
    const after = await target.read();
    transcript.push(`${stderr}${stdout}exit ${exit}, and the target has ${JSON.stringify(after)}\n`);
    const outcome = { exit, text: stderr + stdout };
    checkReport(outcome, before, after);
    return outcome;
  }

  async function approved(args: readonly string[]): Promise<Outcome> {
    const outcome = await once(args);
    const [approve] = adviceIn([outcome], 'approve');
    return approve ? once(approve) : outcome;
  }

  async function run(...args: string[]): Promise<Outcome> {
    const outcome = await approved(args);
    const [confirm] = adviceIn([outcome], 'confirm');
    if (!confirm || !target.attend) return outcome;
    return approved(target.attend(outcome.text) ? confirm : args);
  }

  return {
    row,
    target,
    git: user.git,
    commit: (commit) => commitRelease(user, target, commit),
    dropBranches: () => dropBranches(user, origin, join(outside, 'old-clone')),
    requireCheck() {
      commitFiles(user.folder, { 'lockkeeper.yaml': policyOf({ ...target.policy, wait_for: [checkName] }) });
      user.git('push', '--quiet', 'origin', 'main');
      return startCi(user, onTestFinished);
    },
    duringNextWait(act) {
      duringWait = act;
    },
    note: (text) => transcript.push(`# ${text}`),
    run,
    async succeed(...args) {
      const outcome = await run(...args);
      expect(outcome.exit, `the exit code of ${args.join(' ')}`).toBe(0);
      return outcome;
    },
    versions: async () => (await target.read()).map(({ version }) => version),
  };
}

function policyOf(policy: object = {}): string {
  return JSON.stringify({
    version: 1,
    plans: Object.entries(plans).map(([name, path]) => ({ name, path })),
    environments: { preview: policy, production: policy },
  });
}

function commitRelease(user: Caller, target: Target, { id, plan, keys, ...release }: Commit): void {
  const { line, needs = [], providers = {}, files } = target.declare(release);
  const planFiles = Object.entries(plans).map(([name, path]) => [
    path,
    JSON.stringify({ version: 1, providers, changes: name === plan ? [...needs, { id, ...line, ...keys }] : [] }),
  ]);
  commitFiles(user.folder, { ...files, ...Object.fromEntries(planFiles) });
}

function dropBranches({ git }: Caller, origin: string, oldClone: string): string {
  git('clone', '--quiet', '--bare', '.', oldClone);
  git('-C', oldClone, 'remote', 'set-url', 'origin', origin);
  git('switch', '--quiet', 'main');
  git('branch', '--delete', '--force', ...git('branch', '--list', '--format=%(refname:short)', 'topic-*').split('\n'));
  git('reflog', 'expire', '--expire=now', '--all');
  git('gc', '--quiet', '--prune=now');
  return oldClone;
}
