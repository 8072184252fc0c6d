import { codec } from '../../json/codec.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isNumber, isText } from '../../table/damaged.ts';
import type { LineResult, LineSpec, RunLine } from './run-line.ts';

const specCodec = codec<LineSpec>({ stack: codec({ observed: 'seen' }) });

const resultCodec = codec<LineResult>({
  unchangedEffects: 'seen',
  planStale: 'moved',
  stack: codec({ observed: 'seen', toolOutput: 'words' }),
  command: codec({ toolOutput: 'words' }),
});

export const runLineCodec = codec<RunLine>({ spec: specCodec, result: resultCodec, applied: resultCodec });

/** The bytes that a spec and its result take in the line's item. */
export const storedLineSize = (spec: LineSpec, result: LineResult): number =>
  Buffer.byteLength(JSON.stringify([specCodec.encode(spec), resultCodec.encode(result)]));

/** The format of an item whose effects are in the bucket. An older version would take them for none. */
export const wideLineFormat = 2;

export function parseRunLine(item: Item): RunLine {
  assertReadableItem(
    item,
    `Item ${item.pk} ${item.sk}`,
    wideLineFormat,
    ({ run, phase, spec, attempt }) => isText(run) && isText(phase) && isPlainMap(spec) && isNumber(attempt),
    'This run cannot continue. Start a new one with `lockkeeper apply` or the command that started it.',
  );
  return runLineCodec.decode(item);
}
