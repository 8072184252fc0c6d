import { isList, type Json } from '../../json/json-value.ts';
import { UnreadableError } from '../../json/unreadable.ts';
import type { Engine } from '../format/record.ts';
import { readComponentStatus } from './chant-components.ts';
import { readLiveDiff } from './chant-live-diff.ts';
import { readLiveListing } from './choudoufu-live-ls.ts';
import { readLivePlan } from './choudoufu-live-plan.ts';
import { readLivePlanWithPlan } from './choudoufu-plus-plan.ts';
import { type DocumentKind, detectInput, type Input, type InputKind } from './detect-input.ts';
import { readDriftDocument, readDriftStream } from './drift-v1.ts';
import {
  chantDiffShape,
  componentRowsShape,
  componentStatusShape,
  liveListingShape,
  livePlanShape,
  planBesideShape,
  pulumiDocumentShape,
} from './known-shapes.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';
import { unknownSections, withUnknownSections } from './parsing/unknown-sections.ts';
import { readPulumiDocument } from './pulumi-document.ts';
import { readPulumiStream } from './pulumi-stream.ts';
import { readTerraformPlan } from './terraform-plan.ts';
import { readTerraformState } from './terraform-state.ts';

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
  readonly kind: InputKind;
  readonly reading: DriftReading;
}

/**
 * Detects the tool and reads its output. Unknown or incomplete input is rejected with the position of the error. All sensitive values are
 * registered before any record is built.
 * @throws UnreadableError
 */
export function readToolOutput({ bytes, beside, engine }: ToolOutput, context: ReaderContext): ReadOutput {
  const input = detectInput(bytes);
  const second = beside === undefined ? undefined : detectInput(beside);
  const reading = second === undefined ? readSingle(input, engine, context) : readPair(input, second, context);
  if (engine !== undefined && engine !== reading.engine)
    throw new UnreadableError(`it is ${input.kind}, not ${engine} output`);
  return { kind: input.kind, reading };
}

function readSingle(input: Input, engine: Engine | undefined, context: ReaderContext): DriftReading {
  if ('document' in input) {
    const reading = documentReaders[input.kind](input.document, context, engine === undefined ? {} : { engine });
    return withUnknownSections(reading, unknownIn[input.kind](input.document), context);
  }
  if (input.kind === 'a drift document') return readDriftDocument(input.bytes, context, engine);
  return (input.kind === 'a Pulumi event stream' ? readPulumiStream : readDriftStream)(input.bytes, context);
}

type DocumentReader = (document: Json, context: ReaderContext, options: { readonly engine?: Engine }) => DriftReading;

const documentReaders: Readonly<Record<DocumentKind, DocumentReader>> = {
  'a Terraform or OpenTofu plan': readTerraformPlan,
  'a Terraform or OpenTofu state': readTerraformState,
  'a Pulumi refresh': (document, context) => readPulumiDocument(document, context),
  'a choudoufu live plan': (document, context) => readLivePlan(document, context),
  'a choudoufu listing': (document, context) => readLiveListing(document, context),
  'a chant live diff': (document, context) => readLiveDiff(document, context),
  'a chant component status': (document, context) => readComponentStatus(document, context),
};

/** Terraform's formats have a version, and their readers refuse an unknown one. */
const versioned = (): string[] => [];

const unknownIn: Readonly<Record<DocumentKind, (document: Json) => string[]>> = {
  'a Terraform or OpenTofu plan': versioned,
  'a Terraform or OpenTofu state': versioned,
  'a Pulumi refresh': (document) => unknownSections(document, pulumiDocumentShape),
  'a choudoufu live plan': (document) => unknownSections(document, livePlanShape),
  'a choudoufu listing': (document) => unknownSections(document, liveListingShape),
  'a chant live diff': (document) => unknownSections(document, chantDiffShape),
  'a chant component status': (document) =>
    unknownSections(document, isList(document) ? componentRowsShape : componentStatusShape),
};

/** Reads a supported pair of documents, in either order. */
function readPair(one: Input, other: Input, context: ReaderContext): DriftReading {
  const documents = new Map<InputKind, Json>();
  for (const input of [one, other]) if ('document' in input) documents.set(input.kind, input.document);
  const live = documents.get('a choudoufu live plan');
  const listing = documents.get('a choudoufu listing');
  const plan = documents.get('a Terraform or OpenTofu plan');
  const unknown = [
    ...unknownSections(live, livePlanShape),
    ...unknownSections(listing, liveListingShape),
    ...unknownSections(plan, planBesideShape),
  ];
  if (live !== undefined && listing !== undefined)
    return withUnknownSections(readLiveListing(listing, context, live), unknown, context);
  if (live !== undefined && plan !== undefined)
    return withUnknownSections(readLivePlanWithPlan(live, plan, context), unknown, context);
  throw new UnreadableError(`${one.kind} and ${other.kind} cannot be combined`);
}
