import { posix } from 'node:path';
import type { ProgramCall } from '../../../../shared/adapters/definition/starter.ts';
import { foldersUp } from '../../../../shared/iac/checkout/tree.ts';
import { nodeSwitch, wantedNode } from '../../../../shared/iac/usage/node-version.ts';
import { wantedVersion } from '../../../../shared/iac/usage/runtime-version.ts';
import { installChangesDatabase } from './install-scripts.ts';
import { type Project, type ProjectFolder, requirementFiles, scriptsOf, workspaceOf } from './project-folders.ts';

/** How a command line installs a folder's dependencies and runs them. The job puts the manager on its `PATH`. */
interface PackageManager {
  /** A shell command that starts in the folder. */
  setup(scripts: 'with-scripts' | 'without-scripts'): string;
  /** The arguments that precede a script's name, and those that precede a dependency's executable. */
  readonly script: readonly string[];
  executable(program: string): readonly string[];
}

const lockFiles = {
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
} as const;
type Name = keyof typeof lockFiles;
const names = Object.keys(lockFiles) as Name[];

const isLockedBy = (folder: ProjectFolder, name: Name): boolean => lockFiles[name].some(folder.hasFile);
const declaredIn = ({ manifest }: ProjectFolder): string => String(manifest['packageManager'] ?? '');

function managerOf(folder: ProjectFolder): Name | undefined {
  const declared = names.find((name) => declaredIn(folder).startsWith(`${name}@`));
  if (declared) return declared;
  return names.find((name) => isLockedBy(folder, name)) ?? (folder.hasFile('pnpm-workspace.yaml') ? 'pnpm' : undefined);
}

/** The folder whose install covers this one. A lock file above a package covers it only in a workspace. */
const installRoot = (project: Project, folder: ProjectFolder): ProjectFolder =>
  names.some((name) => isLockedBy(folder, name)) ? folder : (workspaceOf(project, folder) ?? folder);

/** Yarn's `run` prefers a script of that name, which may choose its own database. Bun's also prefers a source file. */
function executableOf(name: Name, isModernYarn: boolean, isAlsoScript: boolean): string[] {
  const besideScript = isModernYarn ? ['yarn', 'exec'] : ['npx'];
  return {
    npm: ['npx'],
    pnpm: ['pnpm', 'exec'],
    bun: ['bun', 'x'],
    yarn: isAlsoScript ? besideScript : ['yarn', 'run'],
  }[name];
}

export function packageManagerOf(project: Project, folder: ProjectFolder): PackageManager {
  const root = installRoot(project, folder);
  const name = managerOf(root) ?? 'npm';
  const isModernYarn = name === 'yarn' && usesModernYarn(root);
  const locked = name === 'npm' ? ['ci'] : ['install', isModernYarn ? '--immutable' : '--frozen-lockfile'];
  // With `CI` set, a modern Yarn refuses to create a lock file.
  const unlocked = isModernYarn ? ['install', '--no-immutable'] : ['install'];
  const install = [name, ...(isLockedBy(root, name) ? locked : unlocked)].join(' ');
  const noScripts = isModernYarn ? ' --mode=skip-build' : ' --ignore-scripts';
  return {
    setup: (scripts) =>
      `${enter(folder, root)}${install}${scripts === 'without-scripts' || installChangesDatabase(project) ? noScripts : ''}`,
    script: [name, 'run'],
    executable: (program) => executableOf(name, isModernYarn, program in scriptsOf(folder)),
  };
}

const usesModernYarn = (root: ProjectFolder): boolean =>
  declaredIn(root).startsWith('yarn@')
    ? !declaredIn(root).startsWith('yarn@1.')
    : root.hasFile('.yarnrc.yml') || /^__metadata:/m.test(root.read('yarn.lock') ?? '');

const enter = (folder: ProjectFolder, root: ProjectFolder): string =>
  root.path === folder.path ? '' : `cd ${posix.relative(folder.path, root.path)} && `;

/** The `setup` and `run` of a line in Python, Ruby or Go. Both start in the line's folder. */
interface Launcher {
  readonly setup: string;
  /** The arguments that run an installed program, such as `['alembic', 'upgrade', 'head']`. */
  command(words: readonly string[]): string[];
}

interface PythonManager {
  readonly lockFile: string;
  /** Whether the folder needs this manager even without a lock file. */
  isNeeded(folder: ProjectFolder): boolean;
  readonly install: Readonly<Record<'locked' | 'unlocked', string>>;
  readonly add: string;
  readonly run: readonly string[];
}

const hasTable = (folder: ProjectFolder, start: string): boolean =>
  `\n${folder.read('pyproject.toml')}`.includes(`\n${start}`);

const pythonManagers: readonly PythonManager[] = [
  {
    lockFile: 'uv.lock',
    // pip would try to build the application as a package.
    isNeeded: (folder) =>
      hasTable(folder, '[project]') && !['[build-system]', '[tool.poetry'].some((name) => hasTable(folder, name)),
    install: { locked: 'uv sync --frozen', unlocked: 'uv sync' },
    add: 'uv pip install',
    run: ['uv', 'run', '--no-sync'],
  },
  {
    lockFile: 'poetry.lock',
    isNeeded: (folder) => hasTable(folder, '[tool.poetry'),
    install: { locked: 'poetry install --no-root', unlocked: 'poetry install --no-root' },
    add: 'poetry run pip install',
    run: ['poetry', 'run'],
  },
  {
    lockFile: 'Pipfile.lock',
    isNeeded: (folder) => folder.hasFile('Pipfile'),
    install: { locked: 'pipenv sync', unlocked: 'pipenv install' },
    add: 'pipenv run pip install',
    // Pipenv would let a committed `.env` file replace the preview's database URL.
    run: ['env', 'PIPENV_DONT_LOAD_ENV=1', 'pipenv', 'run'],
  },
];

/** @param extras packages that the line needs and the project does not list. */
export function pythonLauncher(project: Project, folder: ProjectFolder, extras: readonly string[] = []): Launcher {
  const folders = foldersUp(folder.path).map(project.open);
  const added = [...extras, ...optionalDrivers(folder)].map((name) => `'${name}'`);
  const pathTo = (root: ProjectFolder, file: string): string =>
    posix.join(posix.relative(folder.path, root.path), file);
  for (const root of folders) {
    const manager = pythonManagers.find(({ lockFile }) => root.hasFile(lockFile));
    if (manager) return managerLauncher(manager, 'locked', added);
    const requirements = requirementFiles(root).map((file) => `-r ${pathTo(root, file)}`);
    if (requirements.length > 0) return pipLauncher(folders, [...requirements, ...added]);
  }
  const root = folders.find(({ hasFile }) => ['pyproject.toml', 'setup.py', 'Pipfile'].some(hasFile));
  const manager = root && pythonManagers.find(({ isNeeded }) => isNeeded(root));
  if (manager) return managerLauncher(manager, 'unlocked', added);
  return pipLauncher(folders, [...(root ? [pathTo(root, '.')] : []), ...added]);
}

/** A PostgreSQL driver that pyproject.toml lists only as optional, and that a plain install would skip. */
function optionalDrivers(folder: ProjectFolder): string[] {
  const manifest = folder.read('pyproject.toml') ?? '';
  const optional = /^\[project\.optional-dependencies\](?:\n(?!\[).*)*/m.exec(manifest)?.[0] ?? '';
  const driver = /(?<=["'])(?:psycopg|asyncpg|pg8000)[\w[\],.<>=~!* -]*/;
  if (requirementFiles(folder).length > 0 || driver.test(manifest.replace(optional, ''))) return [];
  return driver.exec(optional)?.slice(0, 1) ?? [];
}

const managerLauncher = (
  { install, add, run }: PythonManager,
  state: keyof PythonManager['install'],
  added: readonly string[],
): Launcher => ({
  setup: added.length === 0 ? install[state] : `${install[state]} && ${add} ${added.join(' ')}`,
  command: (words) => [...run, ...words],
});

function pipLauncher(folders: readonly ProjectFolder[], wanted: readonly string[]): Launcher {
  const readers = folders.map(({ read }) => read);
  const venv = 'python3 -m venv .venv';
  // CodeBuild's default, Python 3.9, is too old for current packages.
  const create = wantedVersion('python', readers) ? venv : `(PYENV_VERSION=3.12 ${venv} || ${venv})`;
  return {
    setup: wanted.length === 0 ? create : `${create} && .venv/bin/pip install ${wanted.join(' ')}`,
    command: ([program, ...args]) => [`.venv/bin/${program}`, ...args],
  };
}

/** Installs into the checkout, because a job may not write to the machine's gems. */
const rubyLauncher: Launcher = {
  setup: 'bundle config set --local path vendor/bundle && bundle install',
  command: (words) => ['bundle', 'exec', ...words],
};

/** @param program a main package and its version. The project's go.sum rarely covers a program's own dependencies. */
const goLauncher = (program: string): Launcher => ({
  setup: `GOBIN="$PWD/.bin" go install ${program}`,
  command: ([name, ...args]) => [`.bin/${name}`, ...args],
});

/** The parameters of a command line that install and run a program. */
export interface Commands {
  readonly path?: string;
  readonly setup?: string;
  readonly setup_env?: Readonly<Record<string, string>>;
  readonly run: string | readonly string[];
}

interface Start {
  readonly setup?: string;
  command(words: readonly string[]): string[];
}

const starts: Readonly<
  Record<ProgramCall['by'], (project: Project, folder: ProjectFolder, call: ProgramCall) => Start>
> = {
  script(project, folder) {
    const { setup, script } = packageManagerOf(project, folder);
    return { setup: setup('with-scripts'), command: (words) => [...script, ...words] };
  },
  node(project, folder, { program, from = program, version, skipsInstallScripts }) {
    const { setup, executable } = packageManagerOf(project, folder);
    const isListedAbove = workspaceOf(project, folder)?.packages.includes(from);
    const fetched = ['npx', '--yes', version && !isListedAbove ? `${program}@${version}` : program];
    return {
      ...(folder.hasFile('package.json') && { setup: setup(skipsInstallScripts ? 'without-scripts' : 'with-scripts') }),
      command: ([, ...args]) => [
        ...(folder.packages.includes(from) ? [...executable(program), program] : fetched),
        ...args,
      ],
    };
  },
  python: (project, folder, { extraPackages }) => pythonLauncher(project, folder, extraPackages),
  ruby: () => rubyLauncher,
  go: (_project, _folder, { program, from = program }) => goLauncher(from),
};

export function commandsOf(project: Project, folder: ProjectFolder, call: ProgramCall): Commands {
  const { setup, command } = starts[call.by](project, folder, call);
  const usesNode = setup !== undefined && (call.by === 'node' || call.by === 'script');
  const namesNode = usesNode && wantedNode(foldersUp(folder.path).map((path) => project.open(path).read));
  return {
    ...(folder.path !== '.' && { path: folder.path }),
    ...(setup !== undefined && { setup }),
    ...(namesNode && { setup_env: { [nodeSwitch.name]: nodeSwitch.value } }),
    run: 'shell' in call ? call.shell(command([call.program]).join(' ')) : command([call.program, ...call.args]),
  };
}
