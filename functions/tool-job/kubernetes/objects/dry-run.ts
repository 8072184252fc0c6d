import { addressOf, type KubeObject, serializeObjects } from '../../../../shared/iac/kubernetes/object.ts';
import { connectionProblem, splitErrors } from '../../../../shared/iac/kubernetes/server-errors.ts';
import type { ProcessOutput } from '../../process/run-tool.ts';
import { type Kubectl, objectsOf } from './client.ts';
import { inBatches, printedName } from './read-objects.ts';

export interface DryRun {
  /** What the server would store, by address. */
  readonly accepted: Map<string, KubeObject>;
  /** The server's error, unmasked, by address. */
  readonly errors: Map<string, string>;
}

/**
 * Without `--validate=false`, kubectl parses the cluster's OpenAPI document again for each object. A server-side apply
 * rejects unknown fields anyway.
 */
export const serverSideApplyArgs = (manager: string): string[] => [
  ...['apply', '--server-side', `--field-manager=${manager}`, '--force-conflicts', '--validate=false', '--filename=-'],
];

/** Asks the server what an apply would store. One process per batch, and two more if only some objects fail. */
export async function dryRun(kubectl: Kubectl, objects: readonly KubeObject[], manager: string): Promise<DryRun> {
  const { accepted, errors }: DryRun = { accepted: new Map(), errors: new Map() };
  const call = (batch: readonly KubeObject[], format: string): Promise<ProcessOutput> =>
    // mutation-point: objects.dry-run
    kubectl.call([...serverSideApplyArgs(manager), '--dry-run=server', '--show-managed-fields', `--output=${format}`], {
      input: serializeObjects(batch),
    });

  async function tryBatch(batch: readonly KubeObject[]): Promise<void> {
    if (batch.length === 0) return;
    const output = await call(batch, 'json');
    if (output.exit === 0) {
      const stored = objectsOf(output);
      kubectl.hideSecrets(stored);
      for (const object of stored) accepted.set(addressOf(object), object);
      for (const warning of new Set(output.stderr.match(/^Warning: .*/gm))) kubectl.log.append(warning);
      return;
    }
    const texts = splitErrors(output.stderr);
    if (texts.length === 0 || connectionProblem(output.stderr)) throw kubectl.failure('finish the dry run', output);
    // After any error kubectl prints no JSON. Its errors are in the objects' order, but not all name their object.
    const failed = batch.length === 1 || texts.length === batch.length ? batch : await failedIn(batch);
    if (failed.length !== texts.length && batch.length > 1) {
      const half = Math.ceil(batch.length / 2);
      await tryBatch(batch.slice(0, half));
      return tryBatch(batch.slice(half));
    }
    for (const [index, object] of failed.entries())
      errors.set(addressOf(object), batch.length === 1 ? texts.join('\n') : (texts[index] ?? ''));
    await tryBatch(batch.filter((object) => !failed.includes(object)));
  }

  /** Names have no namespace. If one occurs twice and fails once, both count as passed, and the batch is split. */
  async function failedIn(batch: readonly KubeObject[]): Promise<KubeObject[]> {
    const passed = new Set((await call(batch, 'name')).stdout.toString().split('\n'));
    return batch.filter((object) => !passed.has(printedName(object)));
  }

  await inBatches(objects, tryBatch);
  return { accepted, errors };
}
