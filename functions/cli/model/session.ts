import type { Objects } from '../../../shared/ports/objects.ts';
import type { BasePorts } from '../../../shared/runtime/ports.ts';

/** What a command reads and starts runs through: the ports, on whatever endpoints the variables name. */
export type Store = BasePorts & { readonly objects: Objects };

/** A folder in use: by a stack in this process, or by one that another command started and we use with it. */
export interface Session {
  readonly holds: boolean;
  readonly store: Store;
  /** When this process began to hold the folder, epoch ms: whatever is older and still at work was left by somebody else. */
  readonly since: number;
  /** Waits for commands that are attached, then stops the stack. */
  close(): Promise<void>;
  /** Stops it now; attached commands take the folder over. */
  abandon(): Promise<void>;
}

/** A session that can be reopened if the process that serves the state exits. */
export interface LastingSession {
  current(): Session;
  /** Call after a failed read. Returns true if a new session was opened, so that the read can be retried. */
  recover(): Promise<boolean>;
}
