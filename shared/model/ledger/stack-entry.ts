import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { AppliedValues, StateFacts } from '../iac/state-facts.ts';
import type { StackRoot, StateVersion, Tool } from '../iac/tool-work.ts';
import type { RecordEntry } from './resource-entry.ts';

export type StackEntry = RecordEntry<'stack', StackRecord>;

/** A state that the engine accepted for a stack. */
export interface ObservedState extends StateFacts {
  /** Sortable id of this record. Of two entries with one state, the later has the latest released configuration. */
  readonly sequence: string;
  /** The name of the scope that recorded it. */
  readonly scope: string;
  /** A job has run since and its outcome is unknown, so it may have filled the state. `deleting`: it may also have emptied it, as a destroy does. */
  readonly unsure?: true | 'deleting';
  /** The state was already empty when a destroy began. Its resources may have been destroyed, or only removed with `state rm`. `missing`: its workspace was gone too. */
  readonly lost?: 'emptied' | 'missing';
}

/** The inputs that a stack was released with. A destroy uses the same ones. */
export interface StackInputs {
  readonly tool: Tool;
  readonly version?: string;
  readonly root: StackRoot;
  /** The commit of the last release, or of the current apply. */
  readonly commit: string;
  /** The variables, encrypted with the long-lived key and the identity as associated data. */
  readonly sealed: string;
  /** The state that these inputs lead to. Absent in entries of earlier versions. */
  readonly observed?: ObservedState;
}

/** What `when_changed` needs to skip a stack. */
export interface StackBaseline {
  readonly inputs: Fingerprint;
  /** The same inputs without the values of secrets, which a merge preview cannot compare. */
  readonly withoutSecrets?: Fingerprint;
  /** The commit that was applied, if a later one has been released without running the tool. */
  readonly commit?: string;
  /** The line's outputs, encrypted with the long-lived key. */
  readonly sealed: string;
  readonly keyless?: KeylessBaseline;
}

/** The part of a baseline that PostgreSQL's review role reads. */
export interface KeylessBaseline {
  /** SHA-256 of the inputs without the values of secrets. */
  readonly inputs: string;
  /** The line's outputs as JSON. A sensitive one has no value. */
  readonly outputs: string;
}

/** An apply that may have created resources without saving them in the state. */
export interface UnsavedApply {
  readonly run: string;
  /** Its commit, until a later job creates something. */
  readonly commit?: string;
  /** While the kept copy of its state can be pushed: the line that it is kept under, and the backend's serial without it. */
  readonly line?: string;
  readonly serial?: number;
  /** The state could not be read back, so `serial` is the one before the apply. */
  readonly mayBeLater?: true;
}

/** The ledger's record of a stack. Individual resources are tracked in the tool's state. */
export interface StackRecord extends StackInputs {
  /** The state's lineage and serial, as last reported by an apply. */
  readonly state?: StateVersion;
  /** Absent after a job that may have written to the state without reporting the result. */
  readonly values?: AppliedValues;
  /** SHA-256 of the last applied saved plan, so that a resumed run does not apply it twice. */
  readonly applied?: string;
  /** Set by a successful apply, and removed before the next one starts. */
  readonly baseline?: StackBaseline;
  /** An apply has started and its outcome is not recorded yet. */
  readonly begun?: true;
  /** The inputs before that apply. Restored if it turns out to have written nothing. */
  readonly before?: StackInputs;
  /** An apply started with no state, so Lockkeeper created everything in the stack. */
  readonly fresh?: true;
  /** An apply found the stack `absent`. Recorded before the job may create it, so that a destroy deletes it even after a crash. */
  readonly created?: true;
  /** Addresses fully or partly created by failed applies before the first successful one. */
  readonly made?: readonly string[];
  readonly unsaved?: readonly UnsavedApply[];
  /** The begun apply may write only after its state has been judged again. */
  readonly unverified?: true;
  /** The root moved here with its state. `entries`: the `sequence` of its earlier entries. `run`: the run that created the first. */
  readonly succeeds?: { readonly entries: readonly string[]; readonly run: string; readonly isOtherLine?: true };
  /** The begun apply adopts a release that existed before. */
  readonly takesOver?: true;
  /** For `rollback: restore`: the release's revision before `run` changed it. `isBack` once it is restored. */
  readonly previous?: {
    readonly run: string;
    readonly fence: number;
    readonly state: StateVersion;
    readonly isBack?: true;
  };
  /** Current and earlier secret inputs, encrypted with the long-lived key. Used only for masking. */
  readonly secrets?: string;
}

/** What an entry knows of its state. Without `resources` it was recorded by an earlier version. */
export type KnownState = Partial<ObservedState>;

export const knownState = ({ observed, state }: StackRecord): KnownState => observed ?? state ?? {};
