import type { AttributePath, Difference } from '../../../json/attribute-path.ts';
import type { JsonMap } from '../../../json/json-value.ts';
import type { SetApart } from '../../format/record.ts';

/** What a resource's block does with an attribute. `ignores`: it is in `ignore_changes`. `unknown`: the block was not read. */
export type AttributeUse = 'omits' | 'sets' | 'ignores' | 'unknown';

/** Answers from the source files, because a plan's JSON has neither `dynamic` blocks nor `ignore_changes`. */
export type AttributeUses = (address: string, attribute: string) => AttributeUse;

/** One resource in the state, after the refresh and in the plan. */
export interface Refreshed {
  readonly type: string;
  readonly recorded: JsonMap;
  readonly live: JsonMap;
  /** The keys of the tags that other resources in this state manage. */
  readonly siblingTags: readonly string[];
  /** `unknown` if the plan only refreshes, or deletes the resource. */
  planFor(attribute: string): 'keeps' | 'changes' | 'unknown';
  /** Whether the plan writes the recorded value again. */
  restores(path: AttributePath): boolean;
  useOf(attribute: string): AttributeUse;
  /** Whether a sibling in this state manages the part, before or after the refresh. */
  hasSibling(part: string, when: 'recorded' | 'live'): boolean;
}

export type Edit = Difference & { readonly part?: string };

/** A difference is an edit, or has a reason why it is none. */
export type Verdict = Edit | SetApart['reason'];
