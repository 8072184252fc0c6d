import type { Repository } from '../../shared/ports/code-host.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import type { BasePorts } from '../../shared/runtime/ports.ts';
import type { HintFlags } from './reader.ts';

/** The ports through which commands access state. */
export type Store = BasePorts & { readonly objects: Objects };

export interface State {
  readonly store: Store;
  readonly repository: Repository;
}

/** The open state and the arguments of a read-only command. */
export interface View extends State {
  /** A run id or prefix. */
  readonly run?: string;
  /** A plan digest or prefix. */
  readonly digest?: string;
  /** The later digest for `diff`, or the line for `tool-output` and `unsaved-state`. */
  readonly other?: string;
  readonly full?: boolean;
  readonly output?: string;
  /** The flags to repeat in suggested commands. */
  readonly flags: HintFlags;
}
