/** Generates unique ids, such as for writes and log entries. */
export interface Ids {
  /** A unique 26-character id that sorts by creation time. */
  fresh(): string;
}
