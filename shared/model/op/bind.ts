import type { ProviderBlock, ReleaseContext } from '../config/plan.ts';
import type { OpCall } from './call.ts';
import type { Op } from './op.ts';

/** Called before every request that may write. Throws if the request could outlast the job's deadline (P1.2). */
export interface WriteGuard {
  beforeWrite(timeoutMs: number): void | Promise<void>;
}

/** The job-specific values needed to call an op. */
export interface Binding {
  /** Line id, for error messages. */
  readonly line: string;
  /** Credential values by variable name. */
  readonly credentials: Readonly<Record<string, string>>;
  readonly provider: ProviderBlock;
  readonly context: ReleaseContext;
  readonly guard: WriteGuard;
}

/** Creates an op's HTTP client. Supplied by the composition root so that the engine does not import adapters. */
export type BindOp = (op: Op, binding: Binding) => Omit<OpCall, 'identity'>;
