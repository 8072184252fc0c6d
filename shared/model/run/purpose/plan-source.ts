/** A plan of the policy. `object` is the bucket key of an uncommitted plan file. */
export interface PlanSource {
  readonly name: string;
  readonly path: string;
  readonly object?: string;
}
