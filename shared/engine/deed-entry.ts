import type { Entry } from '../ledger/entry.ts';
import type { Identity } from '../ledger/identity.ts';
import type { Fingerprint } from '../secrets/fingerprint.ts';
import type { Applying } from './applying.ts';

/** A completed manual step or one-time action. */
export interface Deed extends Pick<Entry, 'manual' | 'action'> {
  readonly identity: Identity;
  readonly label: string;
  readonly fingerprint: Fingerprint;
  /** The entry being replaced, whose position in creation order is kept. */
  readonly before: Entry | undefined;
}

export function deedEntry({ world, op, line, run, tenure }: Applying, { identity, label, fingerprint, before, ...kind }: Deed): Entry {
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
    sequence: before?.sequence ?? world.ids.fresh(),
    cleanAt: new Date(world.clock.now()).toISOString(),
    ...kind,
  };
}
