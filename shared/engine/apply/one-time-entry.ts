import type { Entry } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { ApplyContext } from '../inspect/apply-context.ts';

/** A completed manual step or one-time action. */
export interface OneTimeRecord extends Pick<Entry, 'manual' | 'action'> {
  readonly identity: Identity;
  readonly label: string;
  readonly fingerprint: Fingerprint;
  /** The entry being replaced, whose position in creation order is kept. */
  readonly before: Entry | undefined;
}

export function buildOneTimeEntry(
  { world: ports, op, line, run, tenure }: ApplyContext,
  { identity, label, fingerprint, before, ...kind }: OneTimeRecord,
): Entry {
  return {
    adapter: op.adapter,
    op: op.name,
    opVersion: op.version,
    provider: line.spec.provider,
    account: identity.account,
    key: identity.key,
    id: identity.key,
    label,
    fingerprint,
    createdBy: 'lockkeeper',
    run: run.id,
    fence: tenure.fence,
    sequence: before?.sequence ?? ports.ids.fresh(),
    cleanAt: new Date(ports.clock.now()).toISOString(),
    ...kind,
  };
}
