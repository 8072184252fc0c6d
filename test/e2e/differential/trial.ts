import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';
import { awsTiming } from '../../../infra/constructs/timing.ts';
import { cloneOf, commitFiles } from '../../support/tools/git/repository.ts';
import { packCli } from '../cli-package.ts';
import { type Layouts, libraries, localBackend, unrelated } from './layouts.ts';

const run = promisify(execFile);

/** By file name: the content of each local state, and of each file that a resource wrote. */
export type Snapshot = Record<string, unknown>;

/** One repository with two clean clones over the same backends: one for the tool by hand, one for Lockkeeper. */
export interface Trial {
  readonly clone: string;
  byHand(layout: string, ...args: string[]): Promise<string>;
  applyByHand(): Promise<void>;
  /** Returns its standard output. Throws at any other exit code. */
  lockkeeper(exit: number, ...args: string[]): Promise<string>;
  snapshot(): Snapshot;
  /** Removes local states and what the resources wrote. */
  reset(): void;
}

export function openTrial(base: string, tool: string, layouts: Layouts, mirror: string): Trial {
  const live = join(base, 'live');
  for (const folder of [live, join(base, 'tmp')]) mkdirSync(folder);
  writeFileSync(join(base, 'tfrc'), `provider_installation {\n  filesystem_mirror { path = "${mirror}" }\n}\n`);
  const settings = {
    TF_CLI_CONFIG_FILE: join(base, 'tfrc'),
    TG_TF_PATH: tool,
    CHECKPOINT_DISABLE: '1',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const env = {
    ...settings,
    PATH: process.env['PATH'],
    HOME: base,
    TMPDIR: join(base, 'tmp'),
    NO_COLOR: '1',
    NODE_COMPILE_CACHE: join(inject('built'), 'compiled'),
  };
  const origin = commitLayouts(base, tool, layouts, settings);
  const [manual, clone] = [cloneOf(origin, join(base, 'manual')), cloneOf(origin, join(base, 'clone'))];

  async function byHand(name: string, ...args: string[]): Promise<string> {
    const { tool: program = tool, path = name } = layouts[name]?.line ?? {};
    return (await run(String(program), args, { cwd: join(manual, String(path)), env: { ...env, TF_INPUT: '0' } }))
      .stdout;
  }

  return {
    clone,
    byHand,
    async applyByHand() {
      for (const [name, { line, init = [], apply = [], first }] of Object.entries(layouts)) {
        if (first) await run('sh', ['-c', first], { cwd: join(manual, name), env });
        await byHand(name, 'init', ...init);
        if (line?.['workspace']) await byHand(name, 'workspace', 'new', String(line['workspace']));
        await byHand(name, 'apply', '-auto-approve', ...apply);
      }
    },
    async lockkeeper(exit, ...args) {
      const ended: { code?: number; stdout: string; stderr: string } = await run(
        process.execPath,
        [(await packCli(awsTiming)).main, ...args],
        { cwd: clone, env },
      ).catch((error) => error);
      if ((ended.code === undefined ? 0 : ended.code) !== exit)
        throw new Error(`lockkeeper ${args.join(' ')} exited with ${ended.code ?? 0}:\n${ended.stdout}${ended.stderr}`);
      return ended.stdout;
    },
    snapshot() {
      const names = readdirSync(live, { recursive: true, encoding: 'utf8' }).filter((name) =>
        /\.(?:tfstate|out)$/.test(name),
      );
      const contentOf = (name: string): unknown =>
        name.endsWith('.out')
          ? readFileSync(join(live, name), 'latin1')
          : resourcesIn(readFileSync(join(live, name), 'utf8'));
      return Object.fromEntries(
        names.map((name) => [name, contentOf(name)]).filter(([, content]) => content !== undefined),
      );
    },
    reset() {
      rmSync(live, { recursive: true });
      mkdirSync(live);
    },
  };
}

function commitLayouts(base: string, tool: string, layouts: Layouts, env: object): string {
  for (const [name, files] of Object.entries(libraries)) commitFiles(join(base, name), files);
  const files = Object.entries(layouts).flatMap(([name, layout]) =>
    Object.entries({ 'backend.tf': localBackend(base, name), ...layout.files }).map(([path, content]) => [
      join(name, path),
      content,
    ]),
  );
  const changes = Object.entries(layouts).map(([id, { line }]) => ({
    id,
    adapter: 'terraform',
    op: 'root',
    path: id,
    tool,
    ...line,
  }));
  commitFiles(join(base, 'origin'), {
    ...unrelated,
    ...Object.fromEntries(files),
    '.gitignore': '.lockkeeper\n',
    'release.plan.yaml': JSON.stringify({ version: 1, changes }),
    'lockkeeper.yaml': JSON.stringify({
      version: 1,
      environments: { preview: { stacks: { env } }, production: { stacks: { env } } },
    }),
  });
  return join(base, 'origin');
}

/** The resources and outputs of a state, without random ids. Undefined if it has no resources. */
export function resourcesIn(state: string): unknown {
  const { resources = [], outputs } = JSON.parse(state || '{}', (key, value) => (key === 'id' ? undefined : value));
  return resources.length === 0 ? undefined : { resources, outputs };
}
