/** Advice as data. Code that finds a problem says what to do, and `shared/advice` says how, for the channel that shows it. */

import type { Verb, verbs } from './verbs.ts';

/** What a step acts on. A part that it leaves out is the one that the message is about. */
export interface Subject {
  readonly run?: string | undefined;
  readonly digest?: string | undefined;
  readonly line?: string | undefined;
  /** Any other argument, such as a secret's name. */
  readonly name?: string | undefined;
}

/** Where a step acts. If it names no environment, pull request or branch, it acts where the message is about. */
export interface StepScope {
  readonly environment?: string | undefined;
  readonly pullRequest?: number | undefined;
  readonly branch?: string | undefined;
  /** A plan's path or name. */
  readonly plan?: string | undefined;
}

/** `blank`: the user fills in a value of this kind. A list repeats the flag. */
export type FlagValue = string | boolean | readonly string[] | { readonly blank: string } | undefined;

/** The rest of a step's sentence. None of it names a command, because each channel has its own. */
interface Wording {
  /** The goal, after "to": `delete the rest`. */
  readonly to?: string | undefined;
  /** The clause that opens the sentence: `If it was deleted`. */
  readonly when?: string | undefined;
  /** What to do before: `fix the cause`. */
  readonly first?: string | undefined;
  /** What follows the step in its sentence: `with the URL of the database’s owner`. */
  readonly how?: string | undefined;
  /** Whole sentences that go wherever the step goes. */
  readonly note?: string | undefined;
}

interface StepFields extends Subject, Wording {
  readonly scope?: StepScope | undefined;
  /** The `approval_channels` that may take it, if the policy limits them. */
  readonly through?: readonly string[] | undefined;
}

type FlagOf<V extends Verb> = (typeof verbs)[V] extends { readonly flags: readonly (infer Name extends string)[] }
  ? Name
  : never;

/** Something that a user can do with Lockkeeper. Stored with problems, so add fields and verbs, and never rename one. */
export type Step = {
  readonly [V in Verb]: StepFields & { readonly verb: V; readonly flags?: { readonly [F in FlagOf<V>]?: FlagValue } };
}[Verb];

/** Sentences and steps, in the order that they are read. A sentence never holds a command. */
export type Advice = readonly (string | Step)[];

/** Advice in the form that a problem carries. */
export interface Advised {
  /** What to do outside Lockkeeper, or why. In output, it also spells `next`. */
  readonly hint?: string;
  readonly next?: readonly Step[];
  /** All of the advice as a stored report has it under `hint`, for programs that read receipts. Never shown. */
  readonly spelled?: string;
}

/** Lets a caller write `isStack && step`. */
export type AdviceParts = readonly (string | Step | false | undefined)[];

export const adviceFrom = (...parts: AdviceParts): Advice => parts.flatMap((part) => part || []);

/** The fields of a problem with this advice. Its sentences come before its steps. */
export function advised(...parts: AdviceParts): Advised {
  const advice = adviceFrom(...parts);
  const hint = advice.filter((part) => typeof part === 'string').join(' ');
  const next = advice.filter((part) => typeof part !== 'string');
  return { ...(hint !== '' && { hint }), ...(next.length > 0 && { next }) };
}
