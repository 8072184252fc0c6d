import { inputBytes } from '../../../shared/drift/readers/input.ts';
import type { Json } from '../../../shared/drift/readers/json.ts';
import { parseJson } from '../../../shared/drift/readers/json-text.ts';
import { whole } from '../../../shared/drift/readers/place.ts';
import { markState } from '../../../shared/drift/readers/pulumi.ts';
import { exportArgs } from '../../../shared/stacks/pulumi/commands.ts';
import { type Exported, exportedState } from '../../../shared/stacks/pulumi/exported.ts';
import type { Workplace } from '../driver.ts';
import { ToolFailed } from '../tool-failed.ts';
import { pulumi } from './call.ts';
import { stackOf } from './prepare.ts';

/** Exports the state, even after the job has timed out. Returns undefined if the state cannot be read. */
export async function exported(place: Workplace): Promise<Exported | undefined> {
  const document = await documentOf(place, false);
  try {
    return document === undefined ? undefined : exportedState(document);
  } catch {
    return undefined;
  }
}

async function documentOf(place: Workplace, secrets: boolean): Promise<Json | undefined> {
  const end = await pulumi(place, exportArgs(stackOf(place), { secrets }), { readsBack: true });
  if (end.end !== 'exited' || end.exit !== 0) return undefined;
  try {
    return parseJson(inputBytes(end.stdout));
  } catch {
    return undefined;
  }
}

/**
 * Masks the state's secrets in the tool output, if they can be read, and rethrows. When Pulumi rejects a saved plan it prints the old value of
 * a rotated secret, which only the state still contains.
 */
export async function withSecretsHidden(place: Workplace, thrown: unknown): Promise<never> {
  if (thrown instanceof ToolFailed && thrown.failure.diagnostics.length > 0 && place.work.root.stack !== undefined) await hideStateSecrets(place);
  throw thrown;
}

/** Registers the state's secrets for masking: a program or a provider can copy one into a property that is not marked. */
export async function hideStateSecrets(place: Workplace): Promise<void> {
  const document = await documentOf(place, true);
  if (document !== undefined) markState(whole(document), { mark: (value) => place.words.hide(value) });
}
