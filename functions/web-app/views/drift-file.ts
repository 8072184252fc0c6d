import { parseDriftDocument } from '../../../shared/drift/format/document.ts';
import { foldDriftLines, streamDefects } from '../../../shared/drift/format/fold-stream.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { decodeDriftLines } from '../../../shared/drift/format/stream.ts';
import { LockkeeperError, withHint } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { capturedOutput } from '../../queries/captured-output.ts';
import type { DriftView } from '../model/views.ts';
import { blocksOf } from './drift.ts';

interface Contents {
  readonly records: readonly DriftRecord[];
  readonly warnings: readonly string[];
}

export const driftFileHint =
  'Open a drift document or stream. Convert the output of another tool with the `drift ingest` command first.';

/** Parses a drift document or stream. @throws LockkeeperError DRIFT_INPUT_INVALID */
export function parseDriftFile(title: string, bytes: Uint8Array): DriftView {
  try {
    const text = new TextDecoder().decode(capturedOutput(bytes));
    const { records, warnings } = isStream(text) ? parseStream(text) : parseDocument(text);
    return { title, at: records[0]?.observedAt, warnings, blocks: blocksOf(records) };
  } catch (error) {
    throw error instanceof LockkeeperError ? withHint(error, driftFileHint) : error;
  }
}

/** Parses the complete lines of input that is still arriving. A document shows nothing until it ends. */
export function parseUnfinishedDrift(title: string, bytes: Buffer): DriftView {
  const lines = bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
  const view = isStream(lines.toString('utf8', 0, lines.indexOf('\n')))
    ? parseDriftFile(title, lines)
    : { title, at: undefined, blocks: [] };
  return { ...view, warnings: ['Input is still arriving, so these results are incomplete.'] };
}

function isStream(text: string): boolean {
  const first = tryParseObject(text.trimStart().split('\n', 1).join()) ?? {};
  return /^drift-/.test(String(first['type'])) || ('type' in first && !('records' in first));
}

function parseDocument(text: string): Contents {
  const warnings: string[] = [];
  const { records, error }: Pick<ReadDocument, 'records' | 'error'> = parseDriftDocument(text, () =>
    warnings.push('The counts do not match the records.'),
  );
  return { records, warnings: [...warnings, ...(error ? [`The read reported an error: ${error.message}`] : [])] };
}

function parseStream(text: string): Contents {
  const { records, defects } = foldDriftLines(decodeDriftLines(text), isoNow(systemClock));
  return { records, warnings: defects.map(({ what, line }) => `Line ${line}: ${streamDefects[what]}.`) };
}

/** The drift document or stream named on the command line. */
export interface DriftInput {
  readonly name: string;
  /** Parses what it holds now. @throws LockkeeperError USAGE, DRIFT_INPUT_INVALID */
  read(): Promise<DriftView>;
}
