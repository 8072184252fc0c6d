/** The tool's plan uses a feature that this version cannot display, so it must not be approved or applied. */
export class UnsupportedPlanError extends Error {
  readonly address: string | undefined;

  /** @param message must not quote values from the plan. */
  constructor(message: string, address?: string) {
    super(message);
    this.address = address;
  }
}
