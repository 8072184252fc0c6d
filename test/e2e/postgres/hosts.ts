/** The two ways to release a repository, behind the same moves: from a terminal, and through an installation. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { cloned } from '../../../functions/cli/checkout/clone.fixture.ts';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import type { InputOf } from '../../../functions/cli/execute.ts';
import { execute } from '../../../functions/cli/execute.ts';
import type { Context, Reporter } from '../../../functions/cli/model/context.ts';
import { canaries, isPausedOrDone } from '../../../functions/demo/harness/harness.ts';
import { reportOf } from '../../../functions/demo/harness/queries.ts';
import { everyItem, everyVersion } from '../../../functions/demo/harness/stored.ts';
import { advanceUntil } from '../../../functions/demo/harness/until.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import type { WebhookInput, WebhookKind } from '../../../infra/simulator/github/webhook.ts';
import type { Sim } from '../../../infra/simulator/sim.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { withStack } from '../harness/cloudformation.ts';
import { openEmulatorHarness } from '../harness/harness.ts';
import { stored } from '../production.ts';

/** Contents by path. Null deletes a file. */
export type Files = Readonly<Record<string, string | null>>;

/** A run, once it has ended or asks for approval. */
interface Result {
  readonly status: string;
  /** Each line's status, by id. */
  readonly lines: Readonly<Record<string, string>>;
  /** What the author reads: the terminal's output, or the pull request's comments. */
  readonly text: string;
}

export interface Host {
  /** Pushes to the branch `feat`. The first push opens the pull request. */
  push(files: Files): Promise<Result>;
  /** Merges the pull request, and returns the production run and the commit. */
  merge(): Promise<Result & { readonly sha: string }>;
  approve(): Promise<Result>;
  /** Waits for the removal of the merged pull request's preview. */
  close(): Promise<Result>;
  /** Runs a suggested `lockkeeper run output`, and returns its result as JSON. */
  follow(args: readonly string[]): Promise<string>;
  /** Everything that was printed or stored. */
  traces(): Promise<string>;
}

/** The migration tool and `pg` come from this repository, so that the story installs nothing. */
export const toolPath = `${join(import.meta.dirname, '../../../node_modules/.bin')}:${process.env['PATH']}`;

const statuses = (lines: readonly { id: string; status: string }[] = []): Result['lines'] =>
  Object.fromEntries(lines.map(({ id, status }) => [id, status]));

export async function localHost(sim: Sim, main: Files): Promise<Host> {
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  const { NEON_API_KEY, VERCEL_TOKEN } = canaries;
  Object.assign(user.environment, apiUrls(sim.urls), { NEON_API_KEY, VERCEL_TOKEN, PATH: toolPath });
  const printed: string[] = [];
  let digest = '';

  function commit(branch: string, files: Files): string {
    for (const [path, text] of Object.entries(files)) {
      const file = join(user.folder, path);
      mkdirSync(dirname(file), { recursive: true });
      if (text === null) rmSync(file);
      else writeFileSync(file, text);
    }
    user.git('add', '.');
    user.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Change the shop');
    // Vercel builds what is pushed to GitHub.
    return sim.control.edit('github.push', { branch, files, sha: user.git('rev-parse', 'HEAD') }).sha;
  }

  async function run(...command: string[]): Promise<Result> {
    const { stdout, stderr, document } = await user.json(...command);
    printed.push(stdout, stderr);
    const { receipt, digest: asked } = document as {
      receipt?: { status: string; lines: { id: string; status: string }[] };
      digest?: string;
    };
    digest = asked ?? digest;
    return { status: asked ? 'awaiting' : String(receipt?.status), lines: statuses(receipt?.lines), text: stdout };
  }

  user.git('branch', '--move', 'main');
  commit('main', { ...main, '.gitignore': '.lockkeeper\n' });
  user.git('switch', '--quiet', '--create', 'feat');
  return {
    push(files) {
      commit('feat', files);
      return run('apply', '--pr', '1');
    },
    async merge() {
      user.git('switch', '--quiet', 'main');
      user.git('merge', '--squash', 'feat');
      const sha = commit('main', {});
      return { ...(await run('apply', '--env', 'production')), sha };
    },
    approve: () => run('approve', digest),
    close: () => run('destroy', '--pr', '1'),
    follow: async (args) => (await run(...args)).text,
    traces: async () => [...printed, stored(user)].join('\n'),
  };
}

/** @param preview secrets of the environment `preview`, by name. */
export async function installationHost(sim: Sim, main: Files, preview: Record<string, string> = {}): Promise<Host> {
  const secrets = Object.entries(preview).map(([name, value]) => [`lockkeeper/preview/${name}`, value]);
  const harness = await openEmulatorHarness({ sim, toolPath, secrets: Object.fromEntries(secrets) });
  onTestFinished(() => harness.stop());
  const { control } = sim;
  const send = <Kind extends WebhookKind>(kind: Kind, input: WebhookInput[Kind]): Promise<unknown> =>
    control.deliver(harness.webhookUrl, control.webhook(kind, input), harness.webhookSecret);
  const comments = (): string =>
    (sim.state().github.repositories[0]?.comments ?? []).map(({ body }) => body).join('\n');
  let pull: { number: number; sha: string } | undefined;
  let asking: Run | undefined;

  async function resultOf(run: Run): Promise<Result> {
    const lines = run.progress.report === undefined ? [] : (await reportOf(harness, run)).lines;
    return { status: run.outcome ?? run.phase, lines: statuses(lines), text: comments() };
  }
  const runOf = (sha: string, kind: Run['kind'], when: (run: Run) => boolean): Promise<Run> =>
    advanceUntil(harness.emulator, `the ${kind} of ${sha}`, async (working) => {
      const runs = working ? [] : await harness.runs({ commit: sha });
      return runs.find((run) => run.kind === kind && when(run));
    });
  const isDone = ({ phase }: Run): boolean => phase === 'done';

  control.edit('github.push', { branch: 'main', files: main });
  return {
    async push(files) {
      const { sha, before = '' } = control.edit('github.push', { branch: 'feat', files });
      const number = pull?.number ?? control.edit('github.open', { branch: 'feat' }).number;
      await (pull ? send('pull_request.synchronize', { number, before }) : send('pull_request.opened', { number }));
      pull = { number, sha };
      return resultOf(await runOf(sha, 'apply', isDone));
    },
    async merge() {
      const { sha, before = '' } = control.edit('github.merge', { number: pull?.number ?? 0 });
      await send('push', { before });
      asking = await runOf(sha, 'apply', (run) => run.phase === 'awaiting' || isPausedOrDone(run));
      return { ...(await resultOf(asking)), sha };
    },
    async approve() {
      const body = `/lockkeeper approve ${asking?.approval.request?.digest.slice(0, 12)}`;
      await send('issue_comment.created', { number: pull?.number ?? 0, sender: 'robin', body });
      return resultOf(await runOf(asking?.commit ?? '', 'apply', isDone));
    },
    async close() {
      await send('pull_request.closed', { number: pull?.number ?? 0 });
      return resultOf(await runOf(pull?.sha ?? '', 'destroy', isDone));
    },
    async follow(args) {
      const clone = cloned({ 'README.md': '' });
      onTestFinished(clone.remove);
      const { invocation } = parseCommandLine(args, '1') as { invocation: InputOf<'tool-output'> };
      const reporter: Reporter = { note: vi.fn(), progress: { show: vi.fn(), clear: vi.fn() } };
      const context = { reporter, cwd: clone.folder, environment: harness.emulator.environment } as Context;
      const { document } = await withStack(harness.emulator, () => execute('tool-output', invocation, context));
      return JSON.stringify(document);
    },
    async traces() {
      const objects = (await everyVersion(harness)).map(({ body }) => body);
      const github = JSON.stringify(sim.state().github);
      return [...harness.logs.lines, JSON.stringify(await everyItem(harness)), ...objects, github].join('\n');
    },
  };
}
