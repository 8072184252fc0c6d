export type ScanCause = 'schedule' | 'person' | 'push';

/** How a scan was started. */
export interface ScanOptions {
  readonly by: ScanCause;
  /** The scheduled time (ISO 8601), request id or pushed commit. The run id is derived from this, the plan and the environment. */
  readonly slot: string;
  /** Lines to scan. Defaults to all. */
  readonly lines?: readonly string[];
  /** GitHub login of the requester. */
  readonly person?: string;
}

/**
 * Orders observations: first by the fence of the scope's last finalized run when the scan began, then by start time (ISO 8601). The fence
 * takes precedence because clocks can be skewed.
 */
export interface AsOf {
  readonly fence: number;
  readonly at: string;
}
