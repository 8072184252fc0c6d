import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { RunTool, ToolRead, ToolReadResult } from '../../definition/drift-reader.ts';
import { launchProblem, notObserved, versionProblem } from '../../definition/not-observed.ts';
import { exclusionOf, findUnits, unitsIn } from '../commands/exclusion.ts';
import {
  engineOutput,
  terragruntArgs,
  terragruntEnvironment,
  terragruntVersionIn,
  unitIn,
} from '../commands/terragrunt.ts';
import { readTerraform } from './read-root.ts';

/** Reads an initialised Terragrunt unit. Auto-init is off; Terragrunt still refreshes its own cache folder. */
export async function readTerragrunt(request: ToolRead): Promise<ToolReadResult> {
  const { version: pinned, ...line } = request.line;
  const of = { engine: 'terraform', read: request.read } as const;
  const printed = await request.call(['--version']);
  const version = printed.end === 'output' ? terragruntVersionIn(printed.bytes.toString('utf8')) : undefined;
  const fault =
    launchProblem('terragrunt', printed.end) ??
    (version === undefined && pinned === undefined ? undefined : versionProblem(request, version));
  if (fault !== undefined) return notObserved(request, of, 'cannot-read', fault);

  const listed = await request.call(findUnits.args, findUnits.environment);
  const units = listed.end === 'output' ? unitsIn(listed.bytes.toString('utf8')) : undefined;
  const excluded = exclusionOf(units ?? [], '.', ['plan', 'apply']);
  if (excluded !== undefined) return notObserved(request, of, 'cannot-read', `The stack is excluded ${excluded}.`);

  const environment = { ...terragruntEnvironment, TG_NO_AUTO_INIT: 'true' };
  const hasCache = [request.environment['TG_DOWNLOAD_DIR'] ?? '.terragrunt-cache', '.terraform'].some((name) =>
    existsSync(resolve(request.folder, name)),
  );
  const info = hasCache ? await request.call(['info', 'print'], environment) : undefined;
  const unit = info?.end === 'output' ? unitIn(info.bytes.toString('utf8')) : undefined;
  if (unit === undefined) {
    const detail = `This unit is not initialised: run \`terragrunt init\` in ${line.root.path}.`;
    return notObserved(request, of, 'read-failed', detail);
  }

  const call: RunTool = async (args, variables) => {
    const end = await request.call(terragruntArgs(args), { ...variables, ...environment });
    return end.end === 'output' ? { ...end, bytes: engineOutput(args, end.bytes) } : end;
  };
  const root = { ...line.root, varFiles: line.root.varFiles.map((file) => join(request.folder, file)) };
  const inEngine = { ...line, root, tool: unit.engine };
  return readTerraform({ ...request, call, folder: unit.folder, unitFolder: request.folder, line: inEngine });
}
