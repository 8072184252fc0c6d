/**
 * What a line's sensitive outputs give access to. Empty for an ordinary resource, such as a preview's own database
 * branch.
 */
export interface Access {
  /** Set if the provider treats it as production. A sentence, such as `Neon branch main is the default branch.` */
  readonly production?: string;
  /** How to give a preview a resource of its own. */
  readonly hint?: string;
  /** Keys of other resources of the same account that lead to the same data, such as the branch of a password. */
  readonly keys?: readonly string[];
}
