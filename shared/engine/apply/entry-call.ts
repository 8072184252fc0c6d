import type { WriteGuard } from '../../http/request.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { contextOf, opOf, roleGrant } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import type { LedgerContext } from './intents.ts';

/** Binds ops to the provider block and account recorded in a ledger entry, so no plan file is needed. */
export function entryCalls(
  ports: Pick<Ports, 'registry' | 'bindOp' | 'fetchFor'>,
  run: Run,
  line: string,
  secrets: SecretSet,
  guard: WriteGuard,
): LedgerContext['callOf'] {
  return async (entry: Entry) => {
    const op = opOf(ports, entry);
    const binding = {
      line,
      credentials: secrets.credentials,
      fetch: ports.fetchFor?.(run),
      provider: entry.provider,
      context: contextOf(run),
      guard,
      roles: roleGrant(run),
    };
    const bound = ports.bindOp(op, binding);
    return { op, call: { ...bound, identity: entry.account } };
  };
}
