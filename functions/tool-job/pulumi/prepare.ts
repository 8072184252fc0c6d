import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { configSetArgs, installArgs, versionArgs } from '../../../shared/stacks/pulumi/commands.ts';
import { leastVersions, versionFault } from '../../../shared/stacks/version.ts';
import type { Workplace } from '../driver.ts';
import { ToolFailed } from '../tool-failed.ts';
import { callFailed, pulumi, succeeded } from './call.ts';

/** @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
export async function versionOf(place: Workplace): Promise<string> {
  const { work } = place;
  const end = await pulumi(place, versionArgs);
  if (end.end !== 'exited') throw callFailed(place, end, { what: 'pulumi version', cause: 'tool-missing' });
  const found = /^v?(\d+\.\d+\.\d+\S*)\s*$/.exec(end.stdout.toString('utf8'))?.[1];
  const fault = versionFault('pulumi', found, work.version);
  if (fault === 'wrong') throw new ToolFailed({ cause: 'wrong-version', message: `The line requires pulumi ${work.version}, but ${found} is installed.` });
  if (fault !== undefined)
    throw new ToolFailed({
      cause: 'tool-too-old',
      message: `pulumi ${leastVersions.pulumi} or newer is required, but ${found ?? 'an unknown version'} is installed.`,
    });
  return found ?? '';
}

/** Returns the Pulumi stack name: `dev` or `organization/project/dev`. */
export function stackOf({ work }: Workplace): string {
  if (work.root.stack === undefined)
    throw new ToolFailed({ cause: 'source-unusable', message: 'The line does not name a Pulumi stack. Set `stack` on the line.' });
  return work.root.stack;
}

/**
 * Installs packages and plugins, and writes the line's configuration to the job's copy of the stack settings. Backend credentials come from
 * the environment that the policy defines.
 * @throws ToolFailed `source-unusable`, `init-failed`
 */
export async function prepare(place: Workplace): Promise<void> {
  const { work, root } = place;
  const stack = stackOf(place);
  if (!['yaml', 'yml', 'json'].some((ending) => existsSync(join(root, `Pulumi.${ending}`))))
    throw new ToolFailed({ cause: 'source-unusable', message: `There is no Pulumi project in ${work.root.path}.` });
  const installed = await pulumi(place, installArgs);
  // Package managers explain a failure on either stream.
  if (installed.end === 'exited') place.words.say(installed.stdout.toString('utf8'));
  succeeded(place, installed, { what: 'pulumi install', cause: 'init-failed' });
  for (const [name, value] of Object.entries(work.variables)) {
    const args = configSetArgs(stack, name, work.secretVariables.includes(name) || Boolean(work.structured?.[name]?.secrets?.length));
    // Pulumi strips one trailing newline.
    succeeded(place, await pulumi(place, args, { input: `${value}\n` }), { what: 'pulumi config set', cause: 'init-failed' });
  }
}
