/** The tool's plan uses a feature that this version cannot display, so it must not be approved or applied. */
export class NotUnderstoodError extends Error {
  readonly address: string | undefined;

  /** @param message must not quote values from the plan. */
  constructor(says: string, address?: string) {
    super(says);
    this.address = address;
  }
}
