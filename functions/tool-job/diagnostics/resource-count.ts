import { progressLimits, type ResourceProgress } from '../../../shared/model/iac/job-progress.ts';
import type { StackChange } from '../../../shared/model/iac/tool-work.ts';

/** Follows an apply through its plan's resources. Other addresses are ignored, so progress names only what the plan shows. */
export interface ResourceCount {
  expect(changes: readonly Pick<StackChange, 'address' | 'type' | 'actions'>[]): void;
  begin(address: string): void;
  /** One write has ended. A replacement takes two. */
  end(address: string, how: 'done' | 'failed'): void;
  /** For a tool without events: the resource was seen in this state. Returns whether that is news. */
  observe(address: string, state: 'waiting' | 'done'): boolean;
  /** Undefined until there is a plan that writes something. */
  read(mask: (text: string) => string): ResourceProgress | undefined;
}

/** Tools report no event for an import, a move or a forgotten resource. */
const writes: ReadonlySet<string> = new Set(['create', 'update', 'delete']);

export function createResourceCount(): ResourceCount {
  const writesLeft = new Map<string, number>();
  const active = new Set<string>();
  return {
    expect(changes) {
      for (const { address, type, actions } of changes) {
        // Terraform's events name a deposed object by the address of its resource.
        const resource = address.replace(/ \(deposed [0-9a-f]+\)$/, '');
        const count = type === 'output' ? 0 : actions.filter((action) => writes.has(action)).length;
        if (count > 0) writesLeft.set(resource, (writesLeft.get(resource) ?? 0) + count);
      }
    },
    begin(address) {
      if (writesLeft.get(address)) active.add(address);
    },
    end(address, how) {
      const left = writesLeft.get(address);
      if (left && how === 'done') writesLeft.set(address, left - 1);
      active.delete(address);
    },
    observe(address, state) {
      const left = writesLeft.get(address);
      if (left === undefined || (state === 'done' ? left === 0 : active.has(address))) return false;
      writesLeft.set(address, Number(state === 'waiting'));
      if (state === 'waiting') active.add(address);
      else active.delete(address);
      return true;
    },
    read(mask) {
      if (writesLeft.size === 0) return undefined;
      const addresses = [...active].slice(0, progressLimits.addresses).map(mask);
      return {
        done: [...writesLeft.values()].filter((left) => left === 0).length,
        total: writesLeft.size,
        active: active.size,
        addresses: addresses.filter(({ length }) => length <= progressLimits.addressLength),
      };
    },
  };
}
