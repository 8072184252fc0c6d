/** An encrypted bucket object. `sealed` is its data key, encrypted with the long-lived key. */
export interface EncryptedArtifact {
  readonly object: string;
  readonly sealed: string;
  /** Hex SHA-256 of the plaintext. */
  readonly sha256: string;
}

/** The associated data with which a stored object's data key is encrypted. */
export const objectKeyContext = (object: string): string => `key of ${object}`;
