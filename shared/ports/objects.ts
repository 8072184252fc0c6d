export interface StoredObject {
  readonly body: string;
  readonly etag: string;
  readonly version: string;
}

/** `stored: false` means that the precondition failed (HTTP 412). */
export type PutResult =
  { readonly stored: true; readonly etag: string; readonly version: string } | { readonly stored: false };

export interface ObjectVersion {
  readonly key: string;
  readonly version: string;
  /** When it was stored, epoch ms. */
  readonly at: number;
}

/** `next` is set if more may follow. A page can be empty even so. */
export interface VersionPage {
  readonly versions: readonly ObjectVersion[];
  readonly next?: Pick<ObjectVersion, 'key' | 'version'>;
}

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
  /** Up to 1,000 versions of the keys with a prefix, by key and then newest first. Pass a page's `next` as `after`. */
  list(prefix: string, after?: VersionPage['next']): Promise<VersionPage>;
}
