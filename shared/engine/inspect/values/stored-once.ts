/**
 * A one-time output is stored encrypted in its resource's ledger entry, by the write that records the create. It stays for the life of the
 * resource, because a line that needs it may be added, renamed or repaired at any time.
 */

import { onceOutputsContext } from '../../../model/kinds/resource.ts';
import { type Entry, entryOfKind } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { ResourceEntry } from '../../../model/ledger/resource-entry.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import { hashOfValue } from '../../../model/op/value.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { encrypt, tryDecrypt } from '../../../secrets/encryption.ts';
import { type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { registerOutput } from '../../values/encrypted-outputs.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';

type Producer = Pick<InspectContext, 'ports' | 'run' | 'op' | 'line'>;

/** `id` is the provider's, so that the outputs are never taken for those of a replacement. */
export interface CreatedOutputs {
  readonly id: string;
  readonly outputs: Outputs;
}

const onceNames = ({ op, line }: Pick<Producer, 'op' | 'line'>): string[] =>
  Object.entries(declaredOutputs(op, line.spec.params)).flatMap(([name, { once }]) => (once ? [name] : []));

const onlyOnce = (job: Pick<Producer, 'op' | 'line'>, outputs: Outputs): Outputs =>
  Object.fromEntries(Object.entries(outputs).filter(([name]) => onceNames(job).includes(name)));

export const fingerprintOnceOutputs = (
  job: Omit<Producer, 'run'>,
  outputs: Outputs,
): Readonly<Record<string, Fingerprint>> =>
  Object.fromEntries(
    Object.entries(onlyOnce(job, outputs)).map(([name, value]) => [
      name,
      fingerprint(job.ports.keys.fingerprint, hashOfValue(value)),
    ]),
  );

/** The entry fields for the one-time outputs that a create returned. Empty if it returned none. */
export function onceOutputFields(
  job: Producer,
  identity: Identity,
  { id, outputs }: CreatedOutputs,
): Pick<Entry, 'onceFingerprints' | 'onceOutputs'> {
  const once = onlyOnce(job, outputs);
  if (Object.keys(once).length === 0) return {};
  const sealed = encrypt(job.ports.keys.sealing, JSON.stringify({ id, outputs: once }), onceOutputsContext(identity));
  return {
    onceFingerprints: fingerprintOnceOutputs(job, once),
    onceOutputs: { sealed, environment: job.run.environment },
  };
}

function openOnceOutputs({ ports }: Pick<Producer, 'ports'>, entry: Entry): CreatedOutputs | undefined {
  const text = entry.onceOutputs && tryDecrypt(ports.keys.sealing, entry.onceOutputs.sealed, onceOutputsContext(entry));
  return text === undefined ? undefined : (JSON.parse(text) as CreatedOutputs);
}

export const holdsOnceOutputs = (job: Pick<Producer, 'ports'>, entry: Entry): boolean =>
  openOnceOutputs(job, entry) !== undefined;

/** The stored one-time outputs of the resources that stay, registered for masking. A merge preview runs unmerged code and gets none. */
export async function storedOnceOutputs(job: Producer, resources: readonly EvaluatedResource[]): Promise<Outputs> {
  if (traitsOf(job.run).hasReadOnlyAccess || onceNames(job).length === 0) return {};
  const found: Outputs[] = [];
  for (const resource of resources.filter(({ verdict }) => verdict.do !== 'replace')) {
    const entry = resource.verdict.do === 'rely' ? await sharedEntry(job, resource) : resource.ownership.entry;
    found.push(outputsOf(job, { ...resource, ownership: { ...resource.ownership, entry } }) ?? {});
  }
  const outputs = onlyOnce(job, Object.assign({}, ...found));
  for (const [name, value] of Object.entries(outputs))
    registerOutput(job.ports, value, `output ${job.line.spec.id}.${name}`);
  return outputs;
}

/** The owner's entry of a resource that this line only uses. Using it gives no access to a credential of another environment. */
async function sharedEntry(
  { ports, run }: Producer,
  { ownership: { claim }, identity }: EvaluatedResource,
): Promise<ResourceEntry | undefined> {
  const entry =
    claim &&
    (claim.handed ?? entryOfKind('resource', await readLedgerLine(ports.table, claim.scope, claim.line), identity));
  return entry?.kind === 'resource' && entry.onceOutputs?.environment === run.environment ? entry : undefined;
}

function outputsOf(job: Producer, { ownership: { entry }, live, identity }: EvaluatedResource): Outputs | undefined {
  const stored = entry && openOnceOutputs(job, { ...entry, ...identity });
  return live && stored?.id === live.id ? stored.outputs : undefined;
}

/**
 * Whether this run created the resource but lost the response, and with it a one-time output that another line needs. Nobody has that
 * value, so the resource is created again. A create that the line is polling was not lost.
 */
export function hasLostOnceOutputs(job: Producer, resource: EvaluatedResource): boolean {
  const { verdict, ownership } = resource;
  const isOurCreate = verdict.do === 'own' || (verdict.do === 'update' && !verdict.adopts && !verdict.pointer);
  if (!isOurCreate || ownership.entry?.createdBy !== 'intent' || ownership.entry.run !== job.run.id) return false;
  return job.line.spec.givesOnce === true && (job.line as Partial<RunLine>).pollingSince === undefined;
}
