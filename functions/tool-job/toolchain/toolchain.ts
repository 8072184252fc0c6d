import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { foldersUp, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { toolCacheVariable } from '../../../shared/iac/jobs/job-environment.ts';
import { allowsMajor, nodeSwitch, wantedNode } from '../../../shared/iac/usage/node-version.ts';
import { setupFolder } from '../../../shared/iac/usage/setup-folder.ts';
import type { CommandStep, JobWork } from '../../../shared/model/iac/tool-work.ts';
import { shellQuote } from '../../../shared/text/shell-quote.ts';
import type { JobContext } from '../driver/driver.ts';
import { isSuccess, type RunTool } from '../process/run-tool.ts';
import { installers } from './installers.ts';
import { aliases, corepackScript, managerScript } from './launchers.ts';
import { filesIn, type Pin, pinsOf } from './pins.ts';
import { namesIn, withRuntimes } from './runtimes.ts';

/** The package managers and runtimes that the commit names, for the programs that run its code. */
export interface Toolchain {
  /** Like the job's own, with the toolchain on the `PATH`, and the machine's proxy and certificate variables. */
  readonly runIn: JobContext['runIn'];
  /** Sentences to append to a failure's message if a manager could not be installed. Otherwise empty. */
  advice(): string;
}

/** Installs nothing yet. @param fallback used unless the commit's files name that manager. */
export function openToolchain(job: ToolchainJob, tree: SourceTree, fallback?: Pin): Toolchain {
  const folder = setupFolder(tree, job.work.root.path);
  const named = pinsOf(tree, folder);
  const pins = fallback && !named.some(({ name }) => name === fallback.name) ? [...named, fallback] : named;
  const { [toolCacheVariable]: toolCache, ...network } = job.inherited;
  const root = join(job.home, '.lockkeeper-tools');
  const path = withRuntimes(job.path().split(':'), tree, folder, toolCache);
  async function prepare(): Promise<Record<string, string>> {
    const hasYarn = pins.some(({ name }) => name === 'yarn');
    const { bins, variables } = await selectNode(job, tree, hasYarn);
    return { ...variables, PATH: writeLaunchers(pins, root, [...bins, ...path]).join(':') };
  }
  let prepared: Promise<Record<string, string>> | undefined;
  const hasFailed = ({ name }: Pin): boolean => existsSync(join(root, name, 'failed'));
  /** The machine's version of a manager that could not be installed. The commit's code can write that file. */
  const versionInstead = ({ name }: Pin): string | undefined =>
    /^\d{1,4}(?:\.\d{1,4}){0,2}/.exec(orUndefined(() => readFileSync(join(root, name, 'found'), 'utf8')) ?? '')?.[0];
  const warned = new Set<Pin>();
  function warnOfStandIns(): void {
    for (const pin of pins) {
      const found = !warned.has(pin) && !hasFailed(pin) && versionInstead(pin);
      if (!found) continue;
      warned.add(pin);
      job.warn({
        code: 'TOOL_WARNING',
        message: `${notInstalled(pin)} It used this machine's ${pin.name} ${found} instead.`,
      });
    }
  }
  return {
    runIn(cwd, variables): RunTool {
      const run = job.runIn(cwd, variables);
      return async (call) => {
        prepared ??= prepare();
        const inherited = notSetIn({ ...(variables ?? job.work.environment), ...call.environment }, network);
        const environment = { ...inherited, ...(await prepared), ...call.environment };
        return run({ ...call, environment }).finally(warnOfStandIns);
      };
    },
    advice() {
      const failed = pins.find(hasFailed);
      return failed
        ? missingManager(failed, versionInstead(failed), job.work.tool === 'command' ? 'commands' : 'stacks')
        : '';
    },
  };
}

const notInstalled = ({ name, version, file }: Pin): string =>
  `${basename(file)} asks for ${name} ${version}, which the job could not install. That needs ${installers[name].needs}.`;

function missingManager(pin: Pin, found: string | undefined, section: string): string {
  const tooOld = found
    ? ` This machine's ${pin.name} ${found} would ignore the lock file, so since 0.3.0 it is not used.`
    : '';
  return ` ${notInstalled(pin)}${tooOld} Put ${found ? 'a newer ' : ''}${pin.name} on the PATH or, in an installation, set \`${section}.image\` to an image that has it.`;
}

/** Ignores case, because an inherited `https_proxy` would win over the line's `HTTPS_PROXY`. */
function notSetIn(own: object, inherited: Readonly<Record<string, string>>): Record<string, string> {
  const taken = new Set(Object.keys(own).map((name) => name.toUpperCase()));
  return Object.fromEntries(Object.entries(inherited).filter(([name]) => !taken.has(name.toUpperCase())));
}

/** @returns the new `PATH`. A manager that the machine lacks comes last, so one that `setup` installs takes its place. */
function writeLaunchers(pins: readonly Pin[], root: string, path: readonly string[]): string[] {
  const ownProgram = (name: string): string | undefined =>
    path.map((entry) => join(entry, name)).find((file) => file.startsWith('/') && existsSync(file));
  const binOf = (name: string): string => join(root, name, 'bin');
  const result = [...path];
  function add(name: string, script: string): void {
    mkdirSync(binOf(name), { recursive: true });
    writeFileSync(join(binOf(name), name), script, { mode: 0o700 });
    if (ownProgram(name) || name === 'corepack') result.unshift(binOf(name));
    else result.push(binOf(name));
  }
  const corepack = ownProgram('corepack');
  const throughCorepack = new Map<string, string>();
  for (const pin of pins) {
    const { name, file } = pin;
    const [script, alias] = [join(binOf(name), name), aliases[name]];
    add(name, managerScript(pin, join(root, name), ownProgram(name)));
    if (alias) add(alias[0], `#!/bin/sh\nexec ${shellQuote(script)} ${alias[1]} "$@"\n`);
    const corepackPinsIt = corepack !== undefined && basename(file) === 'package.json';
    if ((name === 'pnpm' || name === 'yarn') && !corepackPinsIt) throughCorepack.set(name, script);
  }
  if (throughCorepack.size > 0) add('corepack', corepackScript(throughCorepack, binOf('corepack'), corepack));
  return result;
}

/**
 * Yarn refuses every command while its settings mention an unset variable. Those that only `setup` has are therefore set, but empty,
 * for the steps after it.
 */
export function emptyRegistryVariables(tree: SourceTree, setup: CommandStep | undefined): Record<string, string> {
  const names = Object.keys(setup?.environment ?? {});
  if (names.length === 0) return {};
  const settings = [...tree.folders.keys()]
    .flatMap((folder) => ['.npmrc', '.yarnrc', '.yarnrc.yml'].map(filesIn(tree, folder)))
    .join('');
  return Object.fromEntries(names.filter((name) => settings.includes(`\${${name}}`)).map((name) => [name, '']));
}

type ToolchainJob = Pick<
  JobContext<JobWork & { readonly setup?: CommandStep | undefined }>,
  'work' | 'home' | 'runIn' | 'path' | 'inherited' | 'warn'
>;

interface SelectedNode {
  /** What to put at the start of the `PATH`. */
  readonly bins: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
}

/** Yarn 1 refuses even another patch release. A modern Yarn fails on `YARN_IGNORE_ENGINES`, and ignores this spelling. */
const lenientYarn = { npm_config_ignore_engines: 'true' };

/** Selects Node.js among the versions that the machine already has. Keeps the default Node.js if its major version fits. Warns if no installed one does. */
async function selectNode(job: ToolchainJob, tree: SourceTree, hasYarn: boolean): Promise<SelectedNode> {
  const { work } = job;
  const isAsked = work.tool === 'command' && work.setup?.environment[nodeSwitch.name] === nodeSwitch.value;
  const wanted = isAsked && wantedNode(foldersUp(work.root.path).map((folder) => filesIn(tree, folder)));
  if (!wanted) return { bins: [], variables: {} };
  const variables = hasYarn ? lenientYarn : {};
  const end = await job.runIn(job.home)({ program: 'node', args: ['--version'] });
  const usual = isSuccess(end) ? /\d+/.exec(end.stdout.toString())?.[0] : undefined;
  if (usual && allowsMajor(wanted.range, Number(usual))) return { bins: [], variables };
  const found = installedNodes(job).find(({ version }) => allowsMajor(wanted.range, Number.parseInt(version, 10)));
  if (!found)
    job.warn({
      code: 'TOOL_WARNING',
      message: `The job has ${usual ? `Node.js ${usual}` : 'no Node.js'}, but ${wanted.file} names ${wanted.range}. Put a matching version on the PATH or, in an installation, set \`commands.image\`.`,
    });
  return { bins: found ? [found.bin] : [], variables };
}

/** The Node.js versions installed by `n` (as in CodeBuild), nvm or a GitHub runner, newest first. */
function installedNodes(job: ToolchainJob): { version: string; bin: string }[] {
  const toolCache = job.inherited[toolCacheVariable];
  const managed = job
    .path()
    .split(':')
    .filter((entry) => entry.startsWith('/'))
    .map((entry) => join(entry, /\/versions\/node\/[^/]+\/bin$/.test(entry) ? '../..' : '../n/versions/node'));
  const below = (folder: string, bin: string): { version: string; bin: string }[] =>
    namesIn(folder).map((name) => ({ version: name.replace(/^v/, ''), bin: join(folder, name, bin) }));
  return [
    ...managed.flatMap((folder) => below(folder, 'bin')),
    ...(toolCache ? below(join(toolCache, 'node'), `${process.arch}/bin`) : []),
  ]
    .filter(({ version, bin }) => /^[\d.]+$/.test(version) && existsSync(join(bin, 'node')))
    .sort((left, right) => right.version.localeCompare(left.version, 'en', { numeric: true }));
}
