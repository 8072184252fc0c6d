export type ScanCause = 'schedule' | 'person' | 'push';

/** How a scan was started: `Run.options.scan`. */
export interface ScanOptions {
  readonly by: ScanCause;
  /** The scheduled time (ISO 8601), request id or pushed commit. The run id is derived from this, the plan and the environment. */
  readonly slot: string;
  /** Lines to scan. Defaults to all. */
  readonly lines?: readonly string[];
  /** GitHub login of the requester. */
  readonly person?: string;
}
