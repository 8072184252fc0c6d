import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { engineOutput, terragruntArgs, terragruntEnvironment, terragruntVersionIn, unitIn } from '../../../../shared/iac/terraform/terragrunt.ts';
import { writeValues } from './line-inputs.ts';
import { readTerraform } from './terraform.ts';
import type { Call, ToolFound, ToolRead } from './tool-read.ts';
import { missingWords, unread, versionWords } from './unread.ts';

/** Reads an initialised Terragrunt unit. Auto-init is off; Terragrunt still refreshes its own cache folder. */
export async function readTerragrunt(asked: ToolRead): Promise<ToolFound> {
  const { version: pinned, ...line } = asked.line;
  const of = { engine: 'terraform', read: asked.read } as const;
  const printed = await asked.call(['--version']);
  const version = printed.end === 'output' ? terragruntVersionIn(printed.bytes.toString('utf8')) : undefined;
  const fault = missingWords('terragrunt', printed.end) ?? (version === undefined && pinned === undefined ? undefined : versionWords(asked.line, version));
  if (fault !== undefined) return unread(asked, of, 'cannot-read', fault);

  const environment = { ...terragruntEnvironment, TG_NO_AUTO_INIT: 'true' };
  const hasCache = [asked.environment['TG_DOWNLOAD_DIR'] ?? '.terragrunt-cache', '.terraform'].some((name) => existsSync(resolve(asked.folder, name)));
  const info = hasCache ? await asked.call(['info', 'print'], environment) : undefined;
  const unit = info?.end === 'output' ? unitIn(info.bytes.toString('utf8')) : undefined;
  if (unit === undefined) return unread(asked, of, 'read-failed', `This unit is not initialised: run \`terragrunt init\` in ${line.root.path}.`);

  const call: Call = async (args, variables) => {
    const end = await asked.call(terragruntArgs(args), { ...variables, ...environment });
    return end.end === 'output' ? { ...end, bytes: engineOutput(args, end.bytes) } : end;
  };
  const root = { ...line.root, varFiles: line.root.varFiles.map((file) => join(asked.folder, file)) };
  const inEngine = { ...asked, call, folder: unit.folder, unitFolder: asked.folder, line: { ...line, root, tool: unit.engine } };
  writeValues(inEngine);
  return readTerraform(inEngine);
}
