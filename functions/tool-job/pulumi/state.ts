import { join } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { exportArgs } from '../../../shared/iac/pulumi/commands/arguments.ts';
import { type ExportedState, parseExportedState } from '../../../shared/iac/pulumi/commands/exported-state.ts';
import { stateFactsOf, stateLocation } from '../../../shared/iac/pulumi/commands/state-facts.ts';
import { markState } from '../../../shared/iac/pulumi/refresh/findings.ts';
import { optionalText } from '../../../shared/iac/terraform/configuration/module-files.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { rootNode } from '../../../shared/json/json-node.ts';
import type { Json } from '../../../shared/json/json-value.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import type { StateFacts } from '../../../shared/model/iac/state-facts.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { holdsInputSecret, markerOf } from '../diagnostics/tool-log.ts';
import { isSuccess } from '../process/run-tool.ts';
import type { StackContext } from '../stack/driver.ts';
import { pulumi } from './call.ts';
import { stackOf } from './prepare.ts';

/** Exports the state, even after the job has timed out. Returns undefined if the state cannot be read. */
export async function exportState(job: StackContext): Promise<ExportedState | undefined> {
  const document = await exportDocument(job, false);
  return document === undefined ? undefined : orUndefined(() => parseExportedState(document));
}

export const readStateFacts = async (job: StackContext): Promise<StateFacts | undefined> =>
  stateFactsOf(await exportDocument(job, false), locationOf(job), holdsInputSecret(job.work));

export const emptyStateFacts = (job: StackContext): StateFacts => ({
  location: locationOf(job),
  resources: [],
  providers: [],
});

function locationOf(job: StackContext): string {
  const { work, root } = job;
  const project = ['yaml', 'yml', 'json']
    .map((extension) => optionalText(join(root, `Pulumi.${extension}`)))
    .join('\n');
  return stateLocation(project, stackOf(job), work.environment);
}

async function exportDocument(job: StackContext, secrets: boolean): Promise<Json | undefined> {
  const end = await pulumi(job, exportArgs(stackOf(job), { secrets }), { readsBack: true });
  return isSuccess(end) ? orUndefined(() => parseJson(inputBytes(end.stdout))) : undefined;
}

/**
 * Masks the state's secrets in the tool output, if they can be read, and rethrows. When Pulumi rejects a saved plan it prints the old value of
 * a rotated secret, which only the state still contains.
 */
export async function withSecretsHidden(job: StackContext, thrown: unknown): Promise<never> {
  if (thrown instanceof ToolFailed && thrown.failure.diagnostics.length > 0 && job.work.root.stack !== undefined)
    await hideStateSecrets(job);
  throw thrown;
}

/** Registers the state's secrets for masking: a program or a provider can copy one into a property that is not marked. */
export async function hideStateSecrets(job: StackContext): Promise<void> {
  const document = await exportDocument(job, true);
  if (document !== undefined) markState(rootNode(document), markerOf(job.log));
}
