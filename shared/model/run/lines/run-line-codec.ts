import type { Advice } from '../../../errors/advice.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { codec, type Stored, unionCodec } from '../../../json/codec.ts';
import type { Item, Key } from '../../../ports/table.ts';
import { assertReadableItem, damagedProblem } from '../../../table/damaged.ts';
import { usesChartSyntax } from '../../config/literal-keys.ts';
import type { LineResult } from './line-result.ts';
import type { LineSpec } from './line-spec.ts';
import type { RunLine } from './run-line.ts';
import { isRunLine } from './run-line-shape.ts';

const specCodec = unionCodec<LineSpec>(
  { member: 'settings', kinds: ['stack', 'command'], otherwise: 'inline' },
  codec<Stored>({ stack: codec({ observed: 'seen' }) }),
);

const resultCodec = unionCodec<LineResult>(
  { member: 'record', kinds: ['stack', 'command'] },
  codec<Stored>({
    unchangedEffects: 'seen',
    planStale: 'moved',
    stack: codec({ observed: 'seen', toolOutput: 'words' }),
    command: codec({ toolOutput: 'words' }),
  }),
);

export const runLineCodec = codec<RunLine>({ spec: specCodec, result: resultCodec, applied: resultCodec });

/** The bytes that a spec and its result take in the line's item. */
export const storedLineSize = (spec: LineSpec, result: LineResult): number =>
  Buffer.byteLength(JSON.stringify([specCodec.encode(spec), resultCodec.encode(result)]));

/** The format of an item whose effects are in the bucket. An older version would take them for none. */
export const wideLineFormat = 2;

/** An older version would fail on a `null` in a chart's values, and give Helm a literal key as it is written. */
const chartLineFormat = 3;

/** Overrides the other formats of a line's item. */
export const chartFormatOf = ({ kind, params }: LineSpec): { format?: number } =>
  kind === 'stack' && usesChartSyntax(params) ? { format: chartLineFormat } : {};

/** An older version would request approval without the rehearsal, and leave its job and its copy behind. */
const rehearsalLineFormat = 4;

export const rehearsalFormatOf = (spec: LineSpec): { format?: number } =>
  spec.kind === 'command' && spec.settings.rehearsal?.is === 'allowed' ? { format: rehearsalLineFormat } : {};

export function parseRunLine(item: Item): RunLine {
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, rehearsalLineFormat, isRunLine, cannotContinueAdvice);
  return runLineCodec.decode(item);
}

const cannotContinueAdvice: Advice = [
  'This run cannot continue, and blocks no other run once it has ended.',
  { verb: 'apply', when: 'If it was a release', note: 'For other work, repeat the command that started it.' },
];

/** For an item that belongs to one run. */
export const damagedRunItem = ({ pk, sk }: Key): LockkeeperError =>
  new LockkeeperError(damagedProblem(`Item ${pk} ${sk}`, cannotContinueAdvice));

/** An older version would take effects in the bucket for none, and plan a stack without its `setup`. */
export const wideFormatOf = ({ kind, approvedDetail, params }: LineSpec): { format?: number } =>
  approvedDetail || (kind === 'stack' && params['setup'] !== undefined) ? { format: wideLineFormat } : {};
