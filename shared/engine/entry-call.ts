import type { Entry } from '../ledger/entry.ts';
import type { Run } from '../run/items.ts';
import type { WorkerPorts } from '../run/world.ts';
import type { SecretSet } from '../secrets/sealed-set.ts';
import type { WriteGuard } from './bind.ts';
import type { LedgerContext } from './intents.ts';
import { contextOf, opOf } from './line-call.ts';

/** Binds ops to the provider block and account recorded in a ledger entry, so no plan file is needed. */
export function entryCalls(ports: WorkerPorts, run: Run, line: string, secrets: SecretSet, guard: WriteGuard): LedgerContext['callOf'] {
  return async (entry: Entry) => {
    const op = opOf(ports, entry);
    const bound = ports.bindOp(op, { line, credentials: secrets.credentials, provider: entry.provider, context: contextOf(run), guard });
    return { op, call: { ...bound, identity: entry.account } };
  };
}
