import type { Problem } from '../../../errors/error.ts';
import type { EncryptedObjectRef } from '../../iac/tool-work.ts';

/** What any tool job leaves in its line's result. */
export interface JobRecord {
  /** Masked tool output and its key. Reading it requires access to both this item and the bucket. */
  readonly toolOutput?: EncryptedObjectRef;
  /** The complete diff of the plan, under the same access rule as `toolOutput`. */
  readonly diff?: EncryptedObjectRef;
  readonly warnings?: readonly Problem[];
}

/** Lists that are too long for their item, in the bucket. `bytes` is the size of their JSON. */
export interface DetailRef extends EncryptedObjectRef {
  readonly bytes: number;
}
