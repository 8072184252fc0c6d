import type { Objects } from '../../../shared/ports/objects.ts';
import type { BasePorts } from '../../../shared/runtime/ports.ts';

/** The ports through which commands access state. */
export type Store = BasePorts & { readonly objects: Objects };

/** Open state. `holds` is true if this process serves it, and false if another process or an installation does. */
export interface Session {
  readonly holds: boolean;
  readonly store: Store;
  /** When this process began serving the state, in epoch ms. Older active runs were interrupted. */
  readonly since: number;
  /** Waits for attached commands, then stops the emulator. */
  close(): Promise<void>;
  /** Stops the emulator immediately. An attached command takes over. */
  abandon(): Promise<void>;
}

/** A session that can be reopened if the process that serves the state exits. */
export interface RecoverableSession {
  current(): Session;
  /** Call after a failed read. Returns true if a new session was opened, so that the read can be retried. */
  recover(): Promise<boolean>;
}
