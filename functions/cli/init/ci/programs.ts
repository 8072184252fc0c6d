/** The tools that a job installs, from the same releases as a tool job in AWS. */
import { join, posix } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { foldersUp } from '../../../../shared/iac/checkout/tree.ts';
import { type Program, releaseSites } from '../../../../shared/iac/definition/program.ts';
import type { StackTool } from '../../../../shared/iac/definition/stack-tool.ts';
import { defaultToolOf, findTool, stackTool } from '../../../../shared/iac/stack-tools.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import type { ActiveLine } from '../../../../shared/model/config/plan.ts';
import type { EnvironmentPolicy } from '../../../../shared/model/config/policy.ts';
import { conftestProgram } from '../../../tool-job/conftest/job.ts';

export interface PinnedProgram {
  readonly program: Program;
  readonly version: string;
}

interface PlanLines {
  readonly path: string;
  readonly lines: readonly ActiveLine[];
}

/** A job has one `PATH`, so the first version of each tool wins. */
export function programsOf(
  root: string,
  plans: readonly PlanLines[],
  { stacks, conftest }: EnvironmentPolicy,
): { programs: PinnedProgram[]; notes: string[] } {
  const wanted = [
    ...plans.flatMap(({ lines }) => lines.flatMap((line) => toolsOfLine(root, line, stacks?.env))),
    ...(conftest ? [pinned(conftestProgram, conftest.version)] : []),
  ];
  const groups = [...Map.groupBy(wanted, ({ program }) => program.name)];
  const notes = groups.flatMap(([name, group]) => {
    const [first, ...others] = new Set(group.map(({ version }) => version));
    return others.length === 0 ? [] : [`The jobs install ${name} ${first}. Some stacks ask for ${others.join(', ')}.`];
  });
  return { programs: groups.flatMap(([, group]) => group.slice(0, 1)), notes };
}

function toolsOfLine(
  root: string,
  { adapter, params }: ActiveLine,
  environment: Readonly<Record<string, string>> = {},
): PinnedProgram[] {
  const usual = defaultToolOf(adapter);
  if (usual === undefined) return [];
  const tool = findTool(String(params['tool'])) ?? usual;
  const inFile = ({ versionFile }: StackTool): string | undefined =>
    foldersUp(posix.normalize(String(params['path'] ?? '.')))
      .map((folder) => orUndefined(() => readFileUpTo(join(root, folder, versionFile), maxBytes.projectFile)))
      .find((bytes) => bytes !== undefined)
      ?.toString('utf8');
  const asked = params[tool.versionParam ?? 'version'];
  const own = pinned(tool, typeof asked === 'string' ? asked : inFile(tool));
  const chosen = tool.chooseEngine?.(environment, (name) => inFile(stackTool(name)) !== undefined);
  const engines = (chosen === undefined ? (tool.engines ?? []) : [chosen]).map(stackTool);
  return [...engines.map((engine) => pinned(engine, inFile(engine))), own];
}

/** The version becomes part of a script, so anything but an exact one gives way to the default. */
function pinned(program: Program, asked = ''): PinnedProgram {
  const exact = /^v?(\d+\.\d+\.\d+(?:-[0-9A-Za-z.]+)?)$/.exec(asked.replace(/#.*/g, '').trim())?.[1];
  return { program, version: exact ?? program.defaultVersion };
}

/** A script that downloads the programs, checks them, and leaves them in the folder `$tools`. */
export function installScript(programs: readonly PinnedProgram[]): string[] {
  return ['tools=$(mktemp -d)', '(', '  cd "$tools" || exit', ...programs.flatMap(installRows), ')'];
}

function installRows({ program, version }: PinnedProgram): string[] {
  const { folder, archive, checksums, hasBareChecksum, packed } = program.release(version, releaseSites);
  const unpack = {
    zip: `unzip -q ${archive} ${program.name}`,
    binary: archive === program.name ? `chmod +x ${archive}` : `install ${archive} ${program.name}`,
    'tar.gz': `tar -xzf ${archive} --strip-components=1`,
    'flat-tar.gz': `tar -xzf ${archive} ${program.name}`,
  };
  return [
    `curl -fsSL --retry 3 -O ${folder}/${archive}`,
    `curl -fsSL --retry 3 -O ${folder}/${checksums}`,
    hasBareChecksum
      ? `echo "$(cat ${checksums})  ${archive}" | sha256sum --check`
      : `sha256sum --check --ignore-missing ${checksums}`,
    unpack[packed],
    archive === program.name ? `rm ${checksums}` : `rm ${archive} ${checksums}`,
  ].map((row) => `  ${row}`);
}
