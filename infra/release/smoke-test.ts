/** Runs the files of a release as their users do, outside the checkout. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extractSync } from 'tar';
import { parse } from 'yaml';
import manifest from '../../package.json' with { type: 'json' };

/** The plan is valid only if the plugin loads, with the kit and zod that Lockkeeper supplies. */
const project = {
  'release.plan.yaml': `version: 1
providers: { notes: { notebook: team } }
changes: [{ id: memo, adapter: notes, op: note, title: Memo, text: hello }]
`,
  'note.mts': readFileSync(new URL('../adapter-testing/memory/note.ts', import.meta.url), 'utf8'),
  'plugin.mjs': "import { note } from './note.mts';\nexport const adapters = [note];\n",
};
const withPlugin = { LOCKKEEPER_PLUGINS: './plugin.mjs' };

/** Installs the package below the empty folder `scratch`, and runs its CLI. @throws Error with the output of the command that failed. */
export function smokeTestPackage(tarball: string, scratch: string): void {
  const prefix = join(scratch, 'prefix');
  run('npm', ['install', '--prefix', prefix, '--omit=optional', '--prefer-offline', tarball], scratch, process.env);
  const cli = join(prefix, 'node_modules', '.bin', 'lockkeeper');
  const cwd = createProject(scratch);
  const env = { PATH: process.env['PATH'], ...withPlugin };
  const version = run(cli, ['--version'], cwd, env);
  if (!version.includes(manifest.version)) throw new Error(`${tarball} reports the version ${version}`);
  run(cli, ['validate'], cwd, env);
}

/** Unpacks the Action below the empty folder `scratch`, and runs a step that can find no program. @throws Error with the step's log. */
export function smokeTestAction(archive: string, scratch: string): void {
  const action = join(scratch, 'action');
  mkdirSync(action);
  extractSync({ file: archive, cwd: action });
  const { runs } = parse(readFileSync(join(action, 'action.yml'), 'utf8'));
  const outputs = join(scratch, 'outputs');
  const env = { PATH: scratch, RUNNER_TEMP: scratch, GITHUB_OUTPUT: outputs, INPUT_COMMAND: 'validate', ...withPlugin };
  const log = run(process.execPath, [join(action, runs.main)], createProject(scratch), env);
  if (!/^status<<.+\nvalid$/m.test(readFileSync(outputs, 'utf8')))
    throw new Error(`The Action did not set the status \`valid\`:\n${log}`);
}

function createProject(scratch: string): string {
  const folder = join(scratch, 'project');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(project)) writeFileSync(join(folder, name), text);
  return folder;
}

function run(file: string, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv): string {
  const { status, error, stdout, stderr } = spawnSync(file, args, { cwd, env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${[file, ...args].join(' ')} failed:\n${error?.message ?? stdout + stderr}`);
  return stdout;
}
