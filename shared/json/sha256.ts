import { hash } from 'node:crypto';

/** Hex SHA-256. Apply an HMAC before storing the hash of a secret, because a short value can be guessed from its plain hash. */
export const sha256 = (data: string | Uint8Array): string => hash('sha256', data);
