/** Compares a refresh with the known edits. A repair refreshes the state, which copies the edits that its update then leaves. */

import { createMasking } from '../../../drift/format/masking.ts';
import type { DriftRecord } from '../../../drift/format/record.ts';
import type { MarkedDifference } from '../../../drift/readers/parsing/disclose.ts';
import { buildReading, type ReaderContext } from '../../../drift/readers/parsing/reading.ts';
import { isSameSet } from '../../../drift/readers/refresh/equivalence.ts';
import { formatAttributePath, valueAt } from '../../../json/attribute-path.ts';
import { inputLines } from '../../../json/input-bytes.ts';
import { childNode, hasValue, type JsonNode, optionalChild, rootNode } from '../../../json/json-node.ts';
import { parseJson } from '../../../json/parse-json.ts';
import { overlaps } from '../../../model/iac/edited-paths.ts';
import type { KnownEdit } from '../../../model/iac/known-edit.ts';
import { expectedOf, isBack, segmentsOf } from '../../values/expected-value.ts';
import { exactJson } from '../../values/output-value.ts';
import {
  differsIn,
  driftedFinding,
  holdsSecret,
  markState,
  outputsOf,
  resourceAt,
  simpleFinding,
} from '../refresh/findings.ts';

export interface ComparedRefresh {
  readonly records: readonly DriftRecord[];
  readonly edits: readonly KnownEdit[];
}

/** @param records what `readPulumiStream` has read from `stream`. */
export function withKnownEdits(
  stream: Uint8Array,
  records: readonly DriftRecord[],
  known: readonly KnownEdit[],
  context: ReaderContext,
): ComparedRefresh {
  const masking = createMasking();
  const steps = new Map<unknown, JsonNode>();
  for (const { bytes } of inputLines(stream)) {
    const step = optionalChild(optionalChild(rootNode(parseJson(bytes)), 'resOutputsEvent'), 'metadata');
    if (!hasValue(step)) continue;
    steps.set(childNode(step, 'urn').value, step);
    for (const state of ['old', 'new']) markState(childNode(step, state), masking);
  }
  const knownOf = Map.groupBy(known, ({ address }) => address);
  const compared = records.map((record) => {
    const [step, earlier = []] = [steps.get(record.address), knownOf.get(record.address)];
    if (!step || !hasValue(childNode(step, 'new'))) return { records: [record], edits: [] };
    const found = record.status === 'drifted' ? foundIn(step) : [];
    const judged = earlier.map((edit) => judge(edit, step, found, earlier));
    const fresh = found.filter(
      ({ segments }) => !judged.some(({ path }) => overlaps(path, formatAttributePath(segments))),
    );
    const edits = [...judged, ...newEdits(record.address, step, fresh)];
    // A drifted secret has no path, so nothing here explains it.
    if (earlier.length === 0 || (record.status === 'drifted' && found.length === 0))
      return { records: [record], edits };
    const differs = [
      ...judged.filter(({ status }) => status === 'open').map((edit) => differenceOf(edit, step)),
      ...fresh,
    ];
    const resource = resourceAt(childNode(step, 'urn'));
    const finding =
      differs.length > 0 ? driftedFinding(resource, differs, context) : simpleFinding(resource, 'in-sync', 'same');
    const { engine, read, evidence = {}, observedAt } = record;
    return {
      records: buildReading([{ ...finding, observedAt }], { engine, read, evidence, masking }, context).records,
      edits,
    };
  });
  return { records: compared.flatMap(({ records }) => records), edits: compared.flatMap(({ edits }) => edits) };
}

const foundIn = (step: JsonNode): MarkedDifference[] =>
  differsIn(childNode(step, 'old'), childNode(step, 'new'), [
    childNode(step, 'detailedDiff'),
    childNode(step, 'diffs'),
  ]);

const liveOf = (step: JsonNode) => outputsOf(childNode(step, 'new'));

/** Updates an edit's status. The program has adopted it if the state's inputs, from the last update, equal the live value. */
function judge(
  edit: KnownEdit,
  step: JsonNode,
  found: readonly MarkedDifference[],
  all: readonly KnownEdit[],
): KnownEdit {
  const inputOf = ({ path }: KnownEdit) => valueAt(step.value, ['old', 'inputs', ...segmentsOf(path)]);
  const isInProgram = (known: KnownEdit): boolean =>
    inputOf(known) !== undefined &&
    isSameSet(inputOf(known) ?? null, valueAt(liveOf(step), segmentsOf(known.path)) ?? null);
  const isLive = (known: KnownEdit): boolean => !isBack(known, liveOf(step)) && !isInProgram(known);
  const isOpen =
    isLive(edit) && (edit.kind !== 'side-effect' || all.some((known) => known.kind === 'argument' && isLive(known)));
  const isUnsaved = found.some(({ segments }) => overlaps(edit.path, formatAttributePath(segments)));
  return { ...edit, status: isOpen ? 'open' : isUnsaved ? 'undone' : 'closed' };
}

function differenceOf(edit: KnownEdit, step: JsonNode): MarkedDifference {
  const [before, after] = [expectedOf(edit), valueAt(liveOf(step), segmentsOf(edit.path))];
  return { segments: segmentsOf(edit.path), before, after, ...(holdsSecret(after) && { sensitive: true }) };
}

/** Pulumi names only arguments. Where it names nothing, the inputs tell them from computed outputs. A secret's value cannot be compared. */
function newEdits(address: string, step: JsonNode, found: readonly MarkedDifference[]): KnownEdit[] {
  const isNamed = ['detailedDiff', 'diffs'].some((name) => hasValue(childNode(step, name)));
  const isArgument = ({ segments: [name = ''] }: MarkedDifference): boolean =>
    isNamed || ['old', 'new'].some((state) => valueAt(step.value, [state, 'inputs', name]) !== undefined);
  const computed = found.some(isArgument) ? 'side-effect' : 'read-only';
  return found
    .filter(({ sensitive }) => !sensitive)
    .map((edit) => ({
      address,
      path: formatAttributePath(edit.segments),
      kind: isArgument(edit) ? 'argument' : computed,
      ...(edit.before !== undefined && { expected: exactJson(edit.before) }),
      status: 'open',
    }));
}
