export interface StoredObject {
  readonly body: string;
  readonly etag: string;
  readonly version: string;
}

/** `stored: false` means that the precondition failed (HTTP 412). */
export type PutResult =
  | { readonly stored: true; readonly etag: string; readonly version: string }
  | { readonly stored: false };

/**
 * The versioned bucket. After a lost response, a put checks whether it succeeded and otherwise retries.
 * @throws LockkeeperError STORE_UNREACHABLE, in which case a put may still have succeeded.
 */
export interface Objects {
  /** The newest version, or the one named. */
  get(key: string, version?: string): Promise<StoredObject | undefined>;
  /** Puts UTF-8 JSON. `ifMatch` an ETag: compare and swap; `ifAbsent`: create only. */
  put(key: string, body: string, when: { ifAbsent: true } | { ifMatch: string }): Promise<PutResult>;
  /** Versions of one key, newest first. */
  versions(key: string): Promise<{ version: string; at: number }[]>;
}
