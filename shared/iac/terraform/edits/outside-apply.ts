/** Finds the changes of a plan that undo an apply made outside Lockkeeper. That apply updated the state too, so the refresh shows nothing. */
import type { DriftCause } from '../../../drift/format/record.ts';
import type { MarkedDifference } from '../../../drift/readers/parsing/disclose.ts';
import { isMarked, markAt } from '../../../drift/readers/parsing/sensitive-marks.ts';
import { blockOf } from '../../../drift/readers/terraform-graph.ts';
import { type AttributePath, differences } from '../../../json/attribute-path.ts';
import type { StackChange, ToolWork } from '../../../model/iac/tool-work.ts';
import type { ResourceValues } from '../../diff/attributes.ts';
import { isUnknown, unknownIn } from '../plan/unknown.ts';
import { recordedDigests } from '../state/applied-values.ts';
import { parseStateFile, parseStateVersion } from '../state/state-file.ts';
import {
  leavesOf,
  type ResourceDigests,
  type StoredResource,
  storedAddress,
  storedResources,
} from '../state/value-digests.ts';

export interface OutsideChange {
  readonly change: StackChange;
  /** Absent for a resource that the plan changes only because it depends on an edited one. */
  readonly cause?: DriftCause;
  readonly edits: readonly MarkedDifference[];
  /** The change releases nothing new. */
  readonly putsBack: boolean;
}

interface Evidence {
  readonly stored: ReadonlyMap<string, StoredResource>;
  readonly recorded: ReturnType<typeof recordedDigests>;
  readonly isReleased: boolean;
  /** What was applied for a resource that `state mv` has given another address. */
  formerSelf(resource: StoredResource): ResourceDigests | undefined;
}

/** @param pulled the state that the plan was made from. @param valuesOf read only if the state has been written since the last apply. */
export function outsideChanges(
  work: Pick<ToolWork, 'lastApply' | 'fingerprintKey'>,
  pulled: string | undefined,
  changes: readonly StackChange[],
  valuesOf: () => ReadonlyMap<string, ResourceValues>,
): OutsideChange[] {
  const evidence = changes.length === 0 ? undefined : evidenceIn(work, pulled);
  if (!evidence) return [];
  const values = valuesOf();
  const examine = (some: readonly StackChange[], follows: boolean): OutsideChange[] =>
    some.flatMap(
      (change) => examineChange(change, values.get(change.address) as ResourceValues, evidence, follows) ?? [],
    );
  const writes = changes.filter(isPlainWrite);
  const direct = examine(writes, false);
  const [found, blocks] = [direct.map(({ change }) => change), direct.map(({ change }) => blockOf(change.address))];
  const [isFound, edited] = [new Set(found), new Set(blocks)];
  const dependants = writes.filter(
    (change) =>
      !isFound.has(change) &&
      evidence.stored
        .get(storedAddress(change.address))
        ?.dependencies.some((dependency) => edited.has(blockOf(dependency))),
  );
  return [...direct, ...examine(dependants, true)];
}

const isPlainWrite = ({ type, actions, address }: StackChange): boolean =>
  type !== 'output' &&
  !/ \(deposed \w+\)$/.test(address) &&
  actions.every((action) => ['none', 'create', 'update', 'delete'].includes(action));

function evidenceIn(work: Parameters<typeof outsideChanges>[0], pulled: string | undefined): Evidence | undefined {
  const [last, now] = [work.lastApply, parseStateVersion(pulled ?? '')];
  if (!last || last.state.lineage !== now?.lineage) return undefined;
  const recorded = recordedDigests(work, now.lineage);
  // Without digests, other code cannot tell an outside change from its own pending one.
  if (!recorded && !last.isReleased) return undefined;
  const state = (recorded?.values ?? last.state).serial === now.serial ? undefined : parseStateFile(pulled);
  if (!state) return undefined;
  const stored = storedResources(state);
  const facts = { stored, recorded, isReleased: last.isReleased === true };
  if (!recorded) return { ...facts, formerSelf: () => undefined };
  const { applied, digest } = recorded;
  const present = new Set([...stored.keys()].map(digest.address));
  const id = digest.path('["id"]');
  const identity = (values: ResourceDigests): string => values.get(id) ?? [...values].sort().join();
  const gone = new Map([...applied].flatMap(([at, values]) => (present.has(at) ? [] : [[identity(values), values]])));
  return { ...facts, formerSelf: ({ values }) => gone.get(identity(digest.resource(values))) };
}

/** @param follows whether the resource depends on one that was changed outside. */
function examineChange(
  change: StackChange,
  values: ResourceValues,
  evidence: Evidence,
  follows: boolean,
): OutsideChange | undefined {
  const { recorded, isReleased } = evidence;
  const appliedAt = (address: string) => recorded?.applied.get(recorded.digest.address(storedAddress(address)));
  const from = change.previousAddress ?? change.address;
  const stored = evidence.stored.get(storedAddress(from));
  const own = appliedAt(from) ?? appliedAt(change.address);
  const whole = (cause: DriftCause, putsBack: boolean): OutsideChange => ({ change, cause, edits: [], putsBack });
  const action = change.actions.join();
  if (!recorded && (action === 'create' || action === 'delete')) return whole('possible-outside-apply', isReleased);
  if (action === 'delete') return stored && !own ? whole('added-by-outside-apply', true) : undefined;
  if (action === 'create' && (stored || !own)) return undefined;
  if (action !== 'create' && !stored) return undefined;
  const planned = plannedValues(values, stored, own ?? (stored && evidence.formerSelf(stored)), evidence);
  const known = planned.filter(({ isKnown }) => isKnown);
  const isExact =
    known.every(({ isRestored }) => isRestored) && (stored !== undefined || setsAll(values, own, recorded));
  // The plan of a new object lacks what the provider will fill in.
  const restores = isExact || (isReleased && change.actions.includes('create'));
  if (action === 'create') return whole('outside-apply', restores);
  // A value that is unknown in every plan, such as `timestamp()`, differs after any apply.
  const counted = follows ? planned.filter(({ edit }) => change.unknown?.includes(String(edit.segments[0]))) : known;
  const edits = counted.flatMap(({ edit, isEdited }) => (isEdited ? edit : []));
  const isMovedBack = recorded !== undefined && own !== undefined && !appliedAt(from);
  const putsBack = restores && (from === change.address || isMovedBack) && (isReleased || !follows);
  if (edits.length === 0 && !isMovedBack) return follows ? { change, edits, putsBack: putsBack && isExact } : undefined;
  const isCertain = recorded !== undefined && (!recorded.values.coarse || isReleased);
  return { change, cause: isCertain ? 'outside-apply' : 'possible-outside-apply', edits, putsBack };
}

/** Whether a creation has a value, known or not, for every attribute that was applied. */
function setsAll(
  { after, unknown }: ResourceValues,
  applied: ResourceDigests | undefined,
  recorded: Evidence['recorded'],
): boolean {
  const planned = new Set(
    [...leavesOf(after).keys(), ...leavesOf(unknown).keys()].map((path) => recorded?.digest.path(path)),
  );
  return [...(applied?.keys() ?? [])].every((path) => planned.has(path));
}

interface PlannedValue {
  readonly edit: MarkedDifference;
  /** The plan knows that the value changes. */
  readonly isKnown: boolean;
  /** Neither the state nor the live resource has the applied value. */
  readonly isEdited: boolean;
  readonly isRestored: boolean;
}

/** The values that a change writes. Without a digest of each, only unchanged code shows that the plan restores them. */
function plannedValues(
  { before, after, unknown, sensitive }: ResourceValues,
  stored: StoredResource | undefined,
  applied: ResourceDigests | undefined,
  { recorded, isReleased }: Evidence,
): PlannedValue[] {
  const [inState, live, wanted] = [leavesOf(stored?.values), leavesOf(before), leavesOf(after)];
  const [stateDigests, liveDigests, wantedDigests] = [stored?.values, before, after].map((object) =>
    recorded?.digest.resource(object),
  );
  const isPrecise = recorded !== undefined && !recorded.values.coarse;
  function isApplied(digests: ResourceDigests | undefined, path: string): boolean {
    if (!isPrecise) return applied !== undefined && [...applied].join() === [...(digests ?? [])].join();
    const at = recorded.digest.path(path);
    return digests?.get(at) === applied?.get(at);
  }
  return [...new Map([...live, ...wanted])].flatMap(([path, { segments }]): PlannedValue[] => {
    const [now, next] = [live.get(path), wanted.get(path)];
    if (now?.form === next?.form) return [];
    const isOpen = unknownIn(markAt(unknown, segments)) !== undefined;
    const isKept = inState.get(path)?.form === next?.form;
    const isBack = isPrecise && !isOpen ? isApplied(wantedDigests, path) : isReleased;
    const isEdited = (isOpen || !isKept) && !isApplied(stateDigests, path) && !isApplied(liveDigests, path);
    // A provider fills in and reorders the items of a list, so the planned list can differ from the one that it stored.
    const isListBack = isReleased && isEdited && Array.isArray(next?.value);
    const isSensitive = sensitive.some((marks) => isMarked(marks, segments));
    const isWritten = ({ segments: below }: { readonly segments: AttributePath }) => !isUnknown(unknown, below);
    return [
      {
        edit: {
          segments,
          before: isPrecise && !isOpen && isBack ? (next?.value ?? null) : undefined,
          after: now?.value ?? null,
          sensitive: isSensitive,
        },
        isKnown: differences(now?.value, next?.value, segments).some(isWritten),
        isEdited,
        isRestored: isBack || isListBack || (stored !== undefined && isKept),
      },
    ];
  });
}
