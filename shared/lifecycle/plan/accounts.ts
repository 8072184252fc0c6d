import { LockkeeperError } from '../../errors/error.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { Run } from '../../model/run/run.ts';
import { contextOf, identityOf, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { readOnlyGuard } from '../control/poll-deployment.ts';

type Account = Readonly<Record<string, string>>;

/**
 * Resolves each provider block to provider ids once per run, so a project's name and id identify the same project. Unresolvable blocks are
 * omitted; their lines retry and report the provider's error.
 */
export async function resolveAccounts(
  ports: Pick<Ports, 'registry' | 'bindOp' | 'fetchFor'>,
  run: Run,
  lines: readonly ActiveLine[],
  secrets: SecretSet,
): Promise<ReadonlyMap<string, Account>> {
  const blockOf = (line: ActiveLine) => JSON.stringify([line.adapter, line.op, line.provider]);
  const representatives = new Map(lines.map((line) => [blockOf(line), line]));
  const resolved = new Map<string, Account>();
  await Promise.all(
    [...representatives].map(async ([block, line]) => {
      const account = await resolveAccount(ports, run, line, secrets);
      if (account) resolved.set(block, account);
    }),
  );
  return new Map(
    lines.flatMap((line): [string, Account][] => {
      const account = resolved.get(blockOf(line));
      return account ? [[line.id, account]] : [];
    }),
  );
}

/** Undefined if the provider refuses or fails. */
export async function resolveAccount(
  ports: Pick<Ports, 'registry' | 'bindOp' | 'fetchFor'>,
  run: Run,
  line: Pick<ActiveLine, 'id' | 'adapter' | 'op' | 'provider'>,
  secrets: SecretSet,
): Promise<Account | undefined> {
  const op = opOf(ports, line);
  try {
    const provider = line.provider as LineSpec['provider'];
    const bound = ports.bindOp(op, {
      line: line.id,
      credentials: secrets.credentials,
      fetch: ports.fetchFor?.(run),
      provider,
      context: contextOf(run),
      guard: readOnlyGuard,
    });
    return await identityOf(op, run, bound);
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}
