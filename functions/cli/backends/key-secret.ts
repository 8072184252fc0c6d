import { randomBytes } from 'node:crypto';
import type { KeySecret } from '../../../shared/secrets/keys.ts';

export const newKey = (): string => randomBytes(32).toString('hex');

/** Older versions read only `key`. */
export const formatKeySecret = ({
  key,
  previous = [],
  retired = [],
}: Partial<KeySecret> & Pick<KeySecret, 'key'>): string =>
  JSON.stringify({ id: '1', key, ...(previous.length > 0 && { previous }), ...(retired.length > 0 && { retired }) });
