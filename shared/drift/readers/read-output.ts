import { UnreadableError } from '../../json/input-bytes.ts';
import { isList, isMap, type Json } from '../../json/json-value.ts';
import type { Engine } from '../format/record.ts';
import { readComponentStatus } from './chant-components.ts';
import { readLiveDiff } from './chant-live-diff.ts';
import { readLiveListing } from './choudoufu-live-ls.ts';
import { readLivePlan } from './choudoufu-live-plan.ts';
import { readLivePlanWithPlan } from './choudoufu-plus-plan.ts';
import { detectInput, hasKeys, type Input, type ReportFormat } from './detect-input.ts';
import { readDriftStream } from './drift-v1.ts';
import {
  chantDiffShape,
  componentRowsShape,
  componentStatusShape,
  liveListingShape,
  livePlanShape,
  planBesideShape,
} from './known-shapes.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';
import { unknownSections, withUnknownSections } from './parsing/unknown-sections.ts';
import { terraformPlanKind } from './terraform-plan.ts';

/** A tool's output, validated by `inputBytes`. */
export interface ToolOutput {
  readonly bytes: Uint8Array;
  /** A second document for the same root, for readers that combine two. */
  readonly beside?: Uint8Array;
  /** The expected engine. Used if the document names none; a mismatch is an error. */
  readonly engine?: Engine;
}

/** The detected input kind and its drift records. */
export interface ReadOutput {
  readonly kind: string;
  readonly reading: DriftReading;
}

/**
 * Detects the tool and reads its output. Unknown or incomplete input is rejected with the position of the error. All sensitive values are
 * registered before any record is built.
 * @param ofStackTools the formats from the descriptions of the stack tools.
 * @throws UnreadableError
 */
export function readToolOutput(
  { bytes, beside, engine }: ToolOutput,
  context: ReaderContext,
  ofStackTools: readonly ReportFormat[],
): ReadOutput {
  const formats = [...ofStackTools, ...otherFormats];
  const input = detectInput(bytes, formats);
  const second = beside && detectInput(beside, formats);
  const reading = second ? readPair(input, second, context) : input.read(context, engine ? { engine } : {});
  if (engine !== undefined && engine !== reading.engine)
    throw new UnreadableError(`it is ${input.kind}, not ${engine} output`);
  return { kind: input.kind, reading };
}

const [livePlanKind, listingKind] = ['a choudoufu live plan', 'a choudoufu listing'];
const components = { kind: 'a chant component status', read: readComponentStatus };

/** The outputs of programs that Lockkeeper does not run. */
const otherFormats: readonly ReportFormat[] = [
  { kind: 'a drift stream', startsStream: ({ type }) => /^drift-/.test(String(type)), read: readDriftStream },
  {
    kind: livePlanKind,
    isDocument: (json) => hasKeys(json, 'estate', 'bound'),
    read: readLivePlan,
    shape: livePlanShape,
  },
  {
    kind: listingKind,
    isDocument: (json) => hasKeys(json, 'estate', 'items'),
    read: (json: Json, context: ReaderContext) => readLiveListing(json, context),
    shape: liveListingShape,
  },
  {
    kind: 'a chant live diff',
    isDocument: (json) => hasKeys(json, 'lexicons') || (isMap(json) && isMap(json['stacks'])),
    read: readLiveDiff,
    shape: chantDiffShape,
  },
  {
    ...components,
    isDocument: (json) => isList(json) && hasKeys(json[0], 'reconciliation'),
    shape: componentRowsShape,
  },
  {
    ...components,
    isDocument: (json) => hasKeys(json, 'env', 'rows') || hasKeys(json, 'rows', 'comparisons'),
    shape: componentStatusShape,
  },
];

/** Reads a supported pair of documents, in either order. */
function readPair(first: Input, second: Input, context: ReaderContext): DriftReading {
  const documents = new Map<string, Json | undefined>([first, second].map(({ kind, document }) => [kind, document]));
  const [live, listing, plan] = [livePlanKind, listingKind, terraformPlanKind].map((kind) => documents.get(kind));
  const unknown = [
    ...unknownSections(live, livePlanShape),
    ...unknownSections(listing, liveListingShape),
    ...unknownSections(plan, planBesideShape),
  ];
  if (live !== undefined && listing !== undefined)
    return withUnknownSections(readLiveListing(listing, context, live), unknown, context);
  if (live !== undefined && plan !== undefined)
    return withUnknownSections(readLivePlanWithPlan(live, plan, context), unknown, context);
  throw new UnreadableError(`${first.kind} and ${second.kind} cannot be combined`);
}
