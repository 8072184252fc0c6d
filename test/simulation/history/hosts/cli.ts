/**
 * The CLI's commands in this process, with the local backend, real git and whatever tools are on the path. Both repositories use one state
 * folder. In place of webhooks, CI jobs bring a branch's scopes up to date, one job at a time.
 */

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createLocalBackend } from '../../../../functions/cli/backends/local/backend.ts';
import { fakeVariables } from '../../../../functions/cli/backends/local/workers/fake-cloud.ts';
import { parseCommandLine } from '../../../../functions/cli/command-line.ts';
import type { CommandName } from '../../../../functions/cli/command-table.ts';
import { execute } from '../../../../functions/cli/execute.ts';
import type { Context } from '../../../../functions/cli/model/context.ts';
import type { Invocation } from '../../../../functions/cli/model/input.ts';
import type { CommandResult } from '../../../../functions/queries/result.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { anyReader } from '../../../../shared/advice/reader.ts';
import type { ReadDocument } from '../../../../shared/drift/format/read-document.ts';
import { problemOf } from '../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { recentRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { suggestionsIn } from '../../../scenarios/advice/suggestions.ts';
import { type Branch, branchOf, environmentsOf, isLive, plansOf, type Repository } from '../model/repository.ts';
import { type Checkout, createCheckout } from './checkout.ts';
import { handEdits, setVariable } from './hand-edits.ts';
import type { Actor, Host, Resource, Resources, Scan, Watcher } from './host.ts';
import { prepareProviders, providerResources } from './resources.ts';

interface Job {
  readonly repository: Repository;
  readonly branch: Branch;
}

/** A real system that lines write to, besides the simulated providers. */
export interface Target {
  readonly variables: Readonly<Record<string, string>>;
  read(): Promise<Resources>;
}

interface Services {
  /** A PostgreSQL database for the state. Each command then runs in a new clone. */
  readonly stateUrl?: string;
  readonly target?: Target;
}

export async function openCli(
  repositories: readonly Repository[],
  watcher: Watcher,
  { stateUrl, target }: Services = {},
): Promise<Host> {
  const root = mkdtempSync(join(tmpdir(), 'lockkeeper-history-'));
  const states = join(root, 'states');
  const sim = await startSim();
  prepareProviders(sim.control);
  const checkouts = new Map(
    repositories.map((one) => [one, createCheckout(root, one, { folder: join(states, one.name) })]),
  );
  const environment = {
    PATH: process.env['PATH'],
    ...fakeVariables(sim),
    ...target?.variables,
    ...(stateUrl && { LOCKKEEPER_STATE_URL: stateUrl, LOCKKEEPER_STATE_KEY: 'k'.repeat(32) }),
  };
  let atTarget: Resources = new Map();
  const resources = (): Resources =>
    new Map([...providerResources(sim.state()), ...stateResources(states), ...atTarget]);
  async function worked(actor: Actor | undefined): Promise<void> {
    if (target) atTarget = await target.read();
    watcher.worked(actor, resources());
  }
  const [waiting, done]: [Job[], Job[]] = [[], []];
  /** By run id, so that an approval or a retry acts as the command that it continues. */
  const actors = new Map<string, Actor>();
  const notes: string[] = [];

  function actorOf(repository: Repository, branch: Branch, typed: Invocation, report: RunReport): Actor {
    const earlier =
      actors.get(report.run) ?? [...actors].find(([id]) => typed.run !== undefined && id.startsWith(typed.run))?.[1];
    const writing = report.status === 'complete' || (report.status === 'failed' && report.lines.length > 0);
    if (earlier) return { ...earlier, run: report.run, writing, ...(typed.command === 'undo' && { does: 'undo' }) };
    return {
      run: report.run,
      repository,
      environment: report.environment,
      scope: report.scope,
      plan: repository.main.tip.tree.find(({ path }) => path === typed.plan)?.name ?? report.plan.name,
      does: deedOf(typed, typed.command === 'clean-up' ? (branchOf(repository, report.scope) ?? branch) : branch),
      only: typed.line,
      recreates: typed.command === 'recreate' ? [typed.line ?? ''] : (typed.recreate ?? []),
      adopts: typed.command === 'adopt',
      writing,
    };
  }

  function contextIn(cwd: string): Context {
    const reporter = {
      note: (text: string) => void notes.push(text),
      progress: { show: () => undefined, clear: () => undefined },
    };
    return {
      reader: anyReader,
      cwd,
      environment,
      reporter,
      redactor: createRedactor(),
      signal: new AbortController().signal,
      log: () => undefined,
      version: 'history',
    };
  }

  /** Reports do not name a run's purpose, so this reads the run. */
  async function notePurpose(cwd: string, typed: Invocation, { run }: RunReport): Promise<void> {
    const runs = await createLocalBackend(typed, contextIn(cwd)).read(({ store, repository }) =>
      recentRuns(store.table, repository.id),
    );
    for (const { id, request } of runs) if (id === run) watcher.started(request.purpose.name);
  }

  function reportScan({ document }: CommandResult): void {
    const {
      error,
      run,
      member: plan,
      environment,
      records,
    } = document as unknown as ReadDocument & Scan & { member: string };
    if (!error) watcher.scanned({ run, plan, environment, records });
  }

  async function command(repository: Repository, branch: Branch, words: readonly string[]): Promise<void> {
    const checkout = checkouts.get(repository) as Checkout;
    const folder = stateUrl ? checkout.clone(branch) : checkout.switchTo(branch);
    let typed: Invocation;
    let result: CommandResult;
    try {
      const parsed = parseCommandLine(
        [...words, ...(stateUrl || words.includes('--state-dir') ? [] : ['--state-dir', join(root, 'state')])],
        'history',
      );
      typed = (parsed as { invocation: Invocation }).invocation;
      result = await execute(typed.command as CommandName, typed as never, contextIn(folder));
    } catch (error) {
      await worked(undefined);
      return watcher.refused(problemOf(error));
    }
    const report = result.report ?? result.removals?.[0];
    const actor = report && actorOf(repository, branch, typed, report);
    await worked(actor);
    if (typed.command === 'drift') reportScan(result);
    if (!actor) return;
    actors.set(actor.run, actor);
    if (typed.command === 'plan' || typed.command === 'clean-up') await notePurpose(folder, typed, report);
    watcher.reported({
      actor,
      commit: checkout.commitOf(report.commit),
      report,
      text: () => result.text({ paint: painter(false), colour: false, width: 1000 }),
    });
  }

  /** Applies each plan of a live branch. Destroys the scopes of another, and then the plans that `destroy` says it left. */
  async function runJob({ repository, branch }: Job): Promise<void> {
    const pull = branch.pullRequest === undefined ? [] : ['--pr', String(branch.pullRequest)];
    if (isLive(branch)) {
      for (const environment of environmentsOf(repository, branch))
        for (const { path } of plansOf(repository, branch))
          await command(repository, branch, ['apply', '--env', environment, ...pull, '--plan', path]);
      return;
    }
    notes.length = 0;
    if (pull.length > 0) await command(repository, branch, ['destroy', ...pull]);
    if (branch.state === 'deleted') await command(repository, branch, ['destroy', '--branch', branch.name]);
    for (const { argv } of suggestionsIn(notes.join('\n')))
      if (argv[0] === 'destroy') await command(repository, branch, argv);
  }

  return {
    resources,
    editByHand: handEdits(resources, setVariable(sim.control, resources)),
    command,
    publish(repository, { event, branch }) {
      if (event === 'moved') checkouts.get(repository)?.push(branch);
      if (branch.state !== 'draft' && !waiting.some((job) => job.branch === branch))
        waiting.push({ repository, branch });
    },
    async work(count, random) {
      // A job does the work of several deliveries.
      for (let left = Math.floor(count / 3); left > 0 && waiting.length > 0; left -= 1) {
        const [job] = waiting.splice(random?.below(waiting.length) ?? 0, 1) as [Job];
        done.push(job);
        await runJob(job);
      }
    },
    async refusing(act) {
      const rule = sim.control.rule({ fail: { status: 400 }, times: 100 });
      await act();
      sim.control.clear([rule]);
    },
    redeliver(pick) {
      const job = done[pick % done.length];
      if (job) waiting.push(job);
    },
    async night() {
      for (const repository of repositories)
        for (const branch of repository.branches) if (!isLive(branch)) waiting.push({ repository, branch });
    },
    async close() {
      await sim.stop();
      rmSync(root, { recursive: true, force: true });
    },
  };
}

function deedOf({ command, line, all }: Invocation, branch: Branch): Actor['does'] {
  if (command === 'plan') return 'read';
  if (command === 'destroy' || command === 'clean-up') return isLive(branch) ? 'destroy' : 'close';
  if (command === 'prune' || command === 'forget' || command === 'move')
    return line !== undefined || all ? command : 'read';
  return 'apply';
}

interface State {
  readonly resources?: readonly {
    readonly name: string;
    readonly instances: readonly {
      readonly attributes: { readonly id: string; readonly input: { readonly value: string } };
    }[];
  }[];
}

/** A `terraform_data` resource exists only in its state. */
function stateResources(folder: string): [string, Resource][] {
  return globSync('*/*/*/terraform.tfstate', { cwd: folder }).flatMap((file) => {
    const { resources = [] } = JSON.parse(readFileSync(join(folder, file), 'utf8') || '{}') as State;
    return resources.flatMap(({ name, instances }) =>
      instances.map(({ attributes: { id, input } }): [string, Resource] => [
        `root ${dirname(file)} ${name}`,
        { id, value: input.value },
      ]),
    );
  });
}
