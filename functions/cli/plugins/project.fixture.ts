import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { setPluginOps } from '../../../shared/adapters/registry.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { pluginSchemes } from '../../../shared/secrets/reference.ts';
import type { CommandResult } from '../../queries/result.ts';
import { loadedPlugins } from '../backends/loaded-plugins.ts';
import { parseCommandLine } from '../command-line.ts';
import type { CommandName } from '../command-table.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';

export type Files = Readonly<Record<string, string>>;

export const canary = 'canary-from-the-keychain';

/** The adapter of the guide, and a secret source. Its first import leaves the file `ran` beside the repository. */
export const pluginFiles: Files = {
  'plugin/note.mts': readFileSync(new URL('../../../infra/adapter-testing/memory/note.ts', import.meta.url), 'utf8'),
  'plugin/mark.mjs':
    "import { writeFileSync } from 'node:fs'; writeFileSync(new URL('../../ran', import.meta.url), '');",
  'plugin/index.mjs': `import './mark.mjs';
    import { note } from './note.mts';
    export const adapters = [note];
    const resolve = ({ name }) => (name === 'shop/key' ? '${canary}' : undefined);
    export const secretSources = [{ scheme: 'keychain', resolve }];`,
};

export const planOf = (...changes: readonly object[]): string =>
  JSON.stringify({ version: 1, providers: { notes: { notebook: 'n1' } }, changes });

export const noteLine = (text: unknown = 'hello'): object => ({
  id: 'memo',
  adapter: 'notes',
  op: 'note',
  title: 'Memo',
  text,
});

/** What a new process starts with. */
export function forgetPlugins(): void {
  setPluginOps([], () => undefined);
  pluginSchemes.clear();
  for (const key of Object.keys(loadedPlugins)) Reflect.deleteProperty(loadedPlugins, key);
}

export async function startNotesApi() {
  const notes = new Map<string, { id: string; title: string; text: string }>();
  const server = createServer(async (request, response) => {
    const id = request.url?.split('/')[4] ?? `note${notes.size}`;
    if (request.method === 'DELETE') notes.delete(id);
    else if (request.method !== 'GET')
      notes.set(id, { ...((await json(request)) as { title: string; text: string }), id });
    const isGone = request.url?.includes('/gone/');
    response.writeHead(isGone ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(notes.get(id) ?? { items: [...notes.values()] }));
  });
  const { port, close } = await listenOnLoopback(server);
  onTestFinished(close);
  return { notes, url: `http://127.0.0.1:${port}` };
}

/**
 * A git repository with the plugin and `files` on its default branch. Commands run in this process, which keeps each
 * module that it has imported: only the first command that loads a plugin checks what the plugin imports.
 */
export async function pluginProject(files: Files = {}) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-plugins-')));
  const root = join(home, 'shop');
  const api = await startNotesApi();
  onTestFinished(() => {
    forgetPlugins();
    rmSync(home, { recursive: true });
  });
  const git = (...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.test', ...args], {
      cwd: root,
      stdio: 'pipe',
    });
  function write(changed: Files): void {
    for (const [path, text] of Object.entries(changed)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
  }
  function commit(changed: Files = {}): void {
    write(changed);
    git('add', '--all');
    git('commit', '--quiet', '--allow-empty', '--message', 'change');
  }
  mkdirSync(root);
  git('init', '--quiet', '--initial-branch', 'main');
  commit({ ...pluginFiles, '.gitignore': 'node_modules\nbuilt\n', 'release.plan.yaml': planOf(noteLine()), ...files });

  const messages: string[] = [];
  const variables = {
    NOTES_API_URL: api.url,
    NOTES_TOKEN: 'canary-notes-token',
    LOCKKEEPER_PLUGINS: './plugin/index.mjs',
  };
  /** Runs commands that share their plugins, as the calls to one MCP server do. */
  function session(changed: Context['environment'] = {}): (line: string) => Promise<CommandResult> {
    forgetPlugins();
    const context: Context = {
      cwd: root,
      environment: { ...variables, ...changed },
      reader: anyReader,
      reporter: {
        note: (text) => void messages.push(text),
        progress: { show: () => undefined, clear: () => undefined },
      },
      redactor: createRedactor(),
      signal: new AbortController().signal,
      log: () => undefined,
      version: 'test',
    };
    return (line) => {
      const { invocation } = parseCommandLine(line.split(' '), 'test') as { invocation: Invocation };
      return execute(invocation.command as CommandName, invocation, context);
    };
  }
  const run = (line: string, changed?: Context['environment']): Promise<CommandResult> => session(changed)(line);
  const problemIn = (line: string, changed?: Context['environment']): Promise<Problem | undefined> =>
    run(line, changed).then(({ problem }) => problem, problemOf);
  const hasRun = (): boolean => existsSync(join(home, 'ran'));
  return { home, root, variables, git, write, commit, session, run, problemIn, hasRun, messages, notes: api.notes };
}
