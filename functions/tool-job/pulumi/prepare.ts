import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { installArgs, versionArgs } from '../../../shared/iac/pulumi/commands/arguments.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackContext } from '../stack/driver.ts';
import { validateVersion } from '../stack/validate.ts';
import { callFailed, pulumi, requireSuccess } from './call.ts';

/** @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
export async function versionOf(job: StackContext): Promise<string> {
  const end = await pulumi(job, versionArgs);
  if (end.end !== 'exited') throw callFailed(job, end, { what: 'pulumi version', cause: 'tool-missing' });
  const found = /^v?(\d+\.\d+\.\d+\S*)\s*$/.exec(end.stdout.toString('utf8'))?.[1];
  return validateVersion(job, found);
}

/** Returns the Pulumi stack name: `dev` or `organization/project/dev`. */
export function stackOf({ work }: StackContext): string {
  if (work.root.stack === undefined)
    throw new ToolFailed({
      cause: 'source-unusable',
      message: 'The line does not name a Pulumi stack. Set `stack` on the line.',
    });
  return work.root.stack;
}

/** In the order in which Pulumi looks for it. @throws ToolFailed `source-unusable` */
export function projectFileOf({ work, root }: StackContext): string {
  const file = ['json', 'yaml', 'yml'].map((extension) => join(root, `Pulumi.${extension}`)).find(existsSync);
  if (file !== undefined) return file;
  throw new ToolFailed({ cause: 'source-unusable', message: `There is no Pulumi project in ${work.root.path}.` });
}

/** Installs packages and plugins. @throws ToolFailed `source-unusable`, `init-failed` */
export async function install(job: StackContext): Promise<void> {
  projectFileOf(job);
  const installed = await pulumi(job, installArgs);
  // Package managers explain a failure on either stream.
  if (installed.end === 'exited') job.log.append(installed.stdout.toString('utf8'));
  requireSuccess(job, installed, { what: 'pulumi install', cause: 'init-failed' });
}
