/** A release's generated workflow at work: a preview, a merge, a soak with `verify`, the daily jobs and production. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { demo } from '../../../../infra/simulator/seed.ts';
import { githubActions } from '../../../e2e/workflows/github-actions.ts';
import { gitlabCi } from '../../../e2e/workflows/gitlab-ci.ts';
import { type Project, type PullRequest, runProgram, setUpProject } from '../../../e2e/workflows/project.ts';
import { gitlabTokens } from '../../../support/ci/gitlab-api.ts';
import type { StateServer } from '../../../support/postgres/state-server.ts';
import { git, scratchFolder } from '../../../support/tools/git/repository.ts';
import type { Observation } from '../compare.ts';
import type { Product } from './product.ts';
import { watch } from './watch.ts';

export const hosts = { github: githubActions, gitlab: gitlabCi } as const;

export interface Story {
  readonly observations: readonly Observation[];
  /** `<target> <value>` of each variable `MODE` at the end. */
  readonly modes: readonly string[];
  /** `<step>, <job>` of each job that failed. */
  readonly failed: readonly string[];
  readonly log: string;
}

const soakMs = 60_000;

const firstPolicy = `version: 1
environments:
  preview: { commands: {} }
  staging:
    protected: true
    commands: {}
    rules:
      - { name: smoke, match: { line: smoke, address: "command:*" }, then: allow, including: [code] }
  production:
    commands: {}
`;
const policy = `${firstPolicy}    after: { environment: staging, soak: 1m, verify: [smoke] }\n`;

/** Each command adds its name to `journal`. No two lines run at once, so the order of writes is fixed. */
const planWith = (mode: string, journal: string): string => `version: 1
environments: [preview, staging, production]
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: db, adapter: neon, op: branch, environments: [preview] }
  - { id: connect, adapter: vercel, op: env, environments: [preview], values: { DATABASE_URL: { from: db.connection_string } } }
  - { id: checkout, adapter: vercel, op: env, environments: [production], values: { MODE: ${mode} } }
  - { id: smoke, adapter: command, op: run, environments: [staging], repeatable: true, run: "echo smoke >> ${journal}" }
  - { id: ship, adapter: command, op: run, environments: [production], depends_on: [checkout], run: "echo ship >> ${journal}" }
`;

/** A person approves staging's first release, before there is a soak. A rule then allows the next one. */
async function releaseStaging({
  push,
  lockkeeper,
  program,
  clone,
  machine,
  secrets,
  folder,
}: Project): Promise<string> {
  const sha = push('main', { 'lockkeeper.yaml': firstPolicy });
  git(clone, 'remote', 'set-head', 'origin', 'main');
  const [, variables] = Object.entries(secrets).find(([name]) => name.includes('staging')) ?? [];
  const digestFile = join(folder(), 'digest');
  const apply = [program, 'apply', '--env', 'staging', '--digest-file', digestFile];
  const { exit } = await runProgram(process.execPath, apply, clone, { ...machine, ...variables });
  if (exit !== 0) await lockkeeper(`approve ${readFileSync(digestFile, 'utf8').trim()}`, variables);
  return sha;
}

/** `release` generates the workflow and creates the state. Its jobs then run `pinned`. */
export async function playStory(
  server: StateServer,
  hostName: keyof typeof hosts,
  release: Product,
  pinned: Product,
): Promise<Story> {
  const journal = join(scratchFolder(), 'journal');
  writeFileSync(journal, '');
  const files = { 'release.plan.yaml': planWith('classic', journal), 'lockkeeper.yaml': policy };
  const own = { LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access };
  const generated = await setUpProject(hostName, server, files, own, 'pair', release.program);
  generated.sim.control.set({ vercel: { outcome: 'READY' } });
  const first = [await releaseStaging(generated), generated.push('main', { 'lockkeeper.yaml': policy })];
  let isSoaking = false;
  async function beforeJob(name: string): Promise<void> {
    if (!isSoaking || !name.includes('production')) return;
    isSoaking = false;
    // real-time: the wait timer that `init --ci` asks for. Jobs take their time from the database server.
    await setTimeout(soakMs + 1_000);
  }
  const commands = (): string[] => readFileSync(journal, 'utf8').split('\n').slice(0, -1);
  const watched = watch({ ...generated, ...pinned, beforeJob }, commands);
  const { project, commits } = watched;
  const host = await hosts[hostName](project);
  const logs: string[] = [];
  const failed: string[] = [];
  const observe: typeof watched.observe = (step, jobs) => {
    watched.observe(step, jobs);
    failed.push(...Object.entries(jobs).flatMap(([name, { exit }]) => (exit === 0 ? [] : [`${step}, ${name}`])));
    logs.push(...Object.entries(jobs).map(([name, { log }]) => `${step}, ${name}:\n${log}`));
  };

  commits.push(...first);
  const sha = project.push('express', { 'release.plan.yaml': planWith('express', journal) });
  commits.push(sha);
  const opened: PullRequest = { number: 1, branch: 'express', sha, state: 'open' };
  host.set(opened);
  observe('open', await host.pushed(opened));
  const merged = project.merge('express');
  commits.push(merged);
  const closed: PullRequest = { ...opened, state: 'merged' };
  host.set(closed);
  observe('close', await host.closed(closed));
  isSoaking = true;
  observe('merge', (await host.released(merged)).jobs);
  observe('daily', await host.scheduled(merged));
  const again = await host.released(merged);
  observe('run again', again.jobs);
  observe('approve', await again.approve('robin'));

  const variables = project.sim.stateOf('vercel').projects.flatMap(({ variables: all }) => all);
  const modes = variables.flatMap(({ key, target, value }) => (key === 'MODE' ? [`${target} ${value}`] : []));
  return { observations: watched.observations, modes: modes.sort(), failed, log: logs.join('\n') };
}
