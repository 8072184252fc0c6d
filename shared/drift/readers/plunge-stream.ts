import { UnreadableError } from '../../json/unreadable.ts';
import { readDriftStream } from './drift-v1.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';

/**
 * Reads `plunge drift --resource <urn> --stream`, which already uses Lockkeeper's stream format. Records keep their status and get the
 * caller's member and graph nodes.
 * @throws UnreadableError if the stream is malformed or inconsistent.
 */
export function readPlungeStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const reading = readDriftStream(bytes, context);
  if (reading.records.some(({ engine }) => engine !== 'plunge'))
    throw new UnreadableError('it is a drift stream from an engine other than plunge');
  return reading;
}
