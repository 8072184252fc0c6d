/** After a key rotation, an apply moves each line's ledger entries to the current keys, so that the previous keys can be retired. */

import { entryKindOf } from '../../model/kinds/entry-kinds.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { encrypt, encryptionKeyIdOf, tryDecrypt } from '../../secrets/encryption.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import { readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';

/** Calls `apply`, and renews the line's entries if it succeeds. */
export async function withRenewal<Job extends ApplyContext>(
  job: Job,
  apply: (job: Job) => Promise<JobOutcome>,
): Promise<JobOutcome> {
  const noting = { ...job, ports: notingFingerprints(job.ports) };
  const outcome = await apply(noting);
  if ('result' in outcome && ['applied', 'unchanged'].includes(outcome.result.status)) await renewEntries(noting);
  return outcome;
}

/** A fingerprint cannot be converted without its text, so the job notes each one that it computes. */
function notingFingerprints(ports: WorkerPorts): WorkerPorts {
  const { fingerprint, sealing } = ports.keys;
  return fingerprint.previous || sealing.previous
    ? { ...ports, keys: { sealing, fingerprint: { ...fingerprint, renewals: new Map() } } }
    : ports;
}

/** Call after the line's last write, with the ports of {@link notingFingerprints}. Changes what an entry is written with, never what it says. */
async function renewEntries({ ports, scope, lease, run, line }: ApplyContext): Promise<void> {
  const { renewals } = ports.keys.fingerprint;
  const ledger = renewals && (await readLedgerLine(ports.table, scope, line.spec.id));
  if (!renewals || !ledger) return;
  const renew = (_name: string, value: Partial<Fingerprint> | null): unknown =>
    typeof value?.mac === 'string' ? (renewals.get(value.mac) ?? value) : value;
  const entries = ledger.entries.map((entry) => reencrypt(ports, JSON.parse(JSON.stringify(entry), renew) as Entry));
  if (JSON.stringify(entries) !== JSON.stringify(ledger.entries))
    await saveLedgerLine(ports, scope, lease, run.id, ledger, { entries });
}

const reencrypt = ({ keys: { sealing } }: WorkerPorts, entry: Entry): Entry =>
  entryKindOf(entry).withCiphertexts(entry, (sealed, context) => {
    const text = encryptionKeyIdOf(sealed) === sealing.id ? undefined : tryDecrypt(sealing, sealed, context(entry));
    return text === undefined ? sealed : encrypt(sealing, text, context(entry));
  });
