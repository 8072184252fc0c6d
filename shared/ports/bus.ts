/** The installation's event bus for outside subscribers. No decision depends on these events. */
export interface Bus {
  /**
   * @param detailType what happened, such as `run.settled`.
   * @throws LockkeeperError STORE_UNREACHABLE
   */
  publish(detailType: string, detail: Readonly<Record<string, unknown>>): Promise<void>;
}
