/** Previews a stack that does not exist, in a backend inside the job's folder. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { exportArgs } from '../../../shared/iac/pulumi/commands/arguments.ts';
import type { PulumiStep } from '../../../shared/iac/pulumi/commands/event.ts';
import { stackName } from '../../../shared/iac/pulumi/op.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { mapIn, rootNode } from '../../../shared/json/json-node.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import { isSuccess } from '../process/run-tool.ts';
import type { StackContext } from '../stack/driver.ts';
import type { Backend } from './backend.ts';
import { parseOrFail, pulumi } from './call.ts';
import { stackOf } from './prepare.ts';
import { projectName } from './settings.ts';

const folderOf = (job: StackContext): string => join(job.folder, 'backend');

/** The same job, with its commands sent to the temporary backend. That has no organizations, which no URN contains. */
export function simulatedJob(job: StackContext, backend: Backend): StackContext {
  const { work, run } = job;
  mkdirSync(folderOf(job));
  const hasPassphrase = Object.keys(work.environment).some((name) => name.startsWith('PULUMI_CONFIG_PASSPHRASE'));
  const environment = {
    PULUMI_BACKEND_URL: `file://${folderOf(job)}`,
    // Stands in for Pulumi Cloud's key. What it encrypts is deleted with the job.
    ...(backend.is === 'cloud' && !hasPassphrase && { PULUMI_CONFIG_PASSPHRASE: '' }),
  };
  return {
    ...job,
    work: { ...work, root: { ...work.root, stack: posix.basename(stackOf(job)) } },
    run: (call) => run({ ...call, environment: { ...call.environment, ...environment } }),
  };
}

/**
 * Copies the stacks that a failed preview tried to reference from the real backend, with their secrets still encrypted.
 * @returns whether there is a new one, so that another preview gets further.
 */
export async function copyReferencedStacks(job: StackContext, steps: readonly PulumiStep[]): Promise<boolean> {
  let hasCopied = false;
  for (const { type, now } of steps) {
    const name = type === 'pulumi:pulumi:StackReference' ? stackName.safeParse(now?.inputs['name']).data : undefined;
    if (name === undefined) continue;
    const parts = name.split('/');
    const project = parts.length === 3 ? parts[1] : projectName(job);
    const stack = posix.basename(name);
    const file = join(folderOf(job), '.pulumi', 'stacks', project ?? '', `${stack}.json`);
    if (existsSync(file)) continue;
    const end = await pulumi(job, exportArgs(name, { secrets: false }));
    if (!isSuccess(end)) continue;
    const { deployment, ...format } = parseOrFail('pulumi stack export', () =>
      mapIn(rootNode(parseJson(inputBytes(end.stdout)))),
    );
    // `stack import` would need that stack's project folder and its key.
    const checkpoint = { stack: `organization/${project}/${stack}`, latest: deployment };
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify({ ...format, checkpoint }));
    hasCopied = true;
  }
  return hasCopied;
}
