/** What a preview needs to plan a stack before the stacks that it depends on are applied. */

/** An output of a plan. Values are JSON text, so that large numbers keep their digits. */
export interface PlannedOutput {
  /** Without its unknown parts. */
  readonly value: string;
  /** The tool's type. Absent if a part is unknown. */
  readonly type?: string;
  /** The shape of the value, with `true` for each part that is known only after the apply. */
  readonly unknown?: string;
  readonly sensitive: boolean;
}

/** One way in which a reader can name a state. */
export interface StateAddress {
  readonly backend: string;
  readonly workspace: string;
  /** The values that each setting may have. An empty one stands for a setting that is left out. */
  readonly settings: Readonly<Record<string, readonly string[]>>;
}

/** A stack's state as its plan would leave it. Unmasked. */
export interface NextState {
  readonly addresses: readonly StateAddress[];
  readonly outputs: Readonly<Record<string, PlannedOutput>>;
  /** The outputs that the state has today. Absent if there is no state yet. */
  readonly before?: Readonly<Record<string, PlannedOutput>>;
  readonly changesOutputs: boolean;
  readonly changesResources: boolean;
  /** The line completes the backend, so its folder alone does not select the state. */
  readonly hasLineBackend?: true;
  readonly workspace?: string;
}

/** A stack with changes that are not applied yet. */
export interface ChangedStack {
  readonly line: string;
  readonly path: string;
  /** Absent if its tool cannot tell, so anything may change. */
  readonly next?: NextState;
}

/** The input of a plan that comes before the apply of the stacks that it depends on. Such a plan is never saved. */
export interface Assumptions {
  readonly stacks: readonly ChangedStack[];
  /** The line's variables that have no value yet, each with the outputs that it waits for. */
  readonly unknownVariables: Readonly<Record<string, readonly string[]>>;
  /** One of those stacks was itself planned with what exists today. */
  readonly hasDoubt: boolean;
}

/** What such a plan could not know. Names only. */
export interface UpstreamGaps {
  /** The outputs that it reads and that are known only after the apply, as `net.id`. */
  readonly unknown?: readonly string[];
  /** The lines that it saw as they are today. */
  readonly today?: readonly string[];
  /** The first data sources through which it may have seen them. */
  readonly dataSources?: readonly string[];
}

/** In a preview: the line was planned before the lines in `changed` are applied. */
export interface UpstreamReport extends UpstreamGaps {
  readonly changed: readonly string[];
  /** The plan failed, for a reason that may end with their apply. */
  readonly error?: string;
}
