import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { StackRoot, StateVersion, Tool } from '../iac/tool-work.ts';

/** The inputs that a stack was applied with. A destroy uses the same ones. */
export interface StackInputs {
  readonly tool: Tool;
  readonly version?: string;
  readonly root: StackRoot;
  /** The commit of the last or current apply. */
  readonly commit: string;
  /** The variables, encrypted with the long-lived key and the identity as associated data. */
  readonly sealed: string;
}

/** What `when_changed` needs to skip a stack. */
export interface StackBaseline {
  readonly inputs: Fingerprint;
  /** The line's outputs, encrypted with the long-lived key. */
  readonly sealed: string;
}

/** The ledger's record of a stack. Individual resources are tracked in the tool's state. */
export interface StackEntry extends StackInputs {
  /** The state's lineage and serial, as last reported by an apply. */
  readonly state?: StateVersion;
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
  /** Addresses fully or partly created by failed applies before the first successful one. */
  readonly made?: readonly string[];
}
