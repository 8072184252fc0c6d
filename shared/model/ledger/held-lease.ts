/** A held lease: the fence that writes carry, and the local time by which they must finish. */
export interface HeldLease {
  readonly fence: number;
  readonly deadline: number;
}
