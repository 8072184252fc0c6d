import { LockkeeperError } from '../../errors/error.ts';
import { UnreadableError } from '../../json/unreadable.ts';
import { driftRecord } from '../format/drift-record.ts';
import { nodeOf } from '../format/placement.ts';
import type { DriftRecord } from '../format/record.ts';
import { readDriftStream } from './drift-v1.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';

/**
 * Reads `plunge drift --stream`, which already uses Lockkeeper's stream format. Records keep their status and get the caller's member and
 * graph nodes. Based on plunge's documentation; not tested against real output.
 * @throws UnreadableError if the stream is malformed or inconsistent.
 */
export function readPlungeStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const reading = readDriftStream(bytes, context);
  if (reading.records.some(({ engine }) => engine !== 'plunge'))
    throw new UnreadableError('it is a drift stream from an engine other than plunge');
  return reading;
}

/** Reads `plunge drift --resource <urn> --stream`. Reports `not-reached` if the stream omits the URN and `read-failed` if the stream is invalid. */
export function readPlungeResource(bytes: Uint8Array, urn: string, context: ReaderContext): DriftRecord {
  const { member, observedAt, graph } = context;
  const of = { member, engine: 'plunge', read: 'refresh', address: urn, observedAt } as const;
  const none = (reason: 'not-reached' | 'read-failed'): DriftRecord =>
    driftRecord({ ...of, ...nodeOf({ member, address: urn }, graph), status: 'not-observed', unobserved: { reason } });
  try {
    return readPlungeStream(bytes, context).records.find(({ address }) => address === urn) ?? none('not-reached');
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    return none('read-failed');
  }
}
