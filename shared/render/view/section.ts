/** The parts of a run's view. A channel escapes, lays out and shortens them, and never chooses its own facts. */

import type { Reader } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import type { Advice, Step } from '../../errors/advice.ts';
import { adviceOf, type Problem } from '../../errors/error.ts';
import type { PreviewAddress } from '../../model/run/report.ts';
import type { ShownRuling } from '../text/approval/ruling-text.ts';
import type { ConsolePage } from '../text/console-page.ts';

/** How a channel escapes untrusted text. */
export interface Markup {
  /** An id, a label or a path. */
  readonly name: (text: string) => string;
  /** Lockkeeper's own sentences, with code in backticks. */
  readonly message: (text: string) => string;
  /** A user's words, in which nothing is markup. */
  readonly prose: (text: string) => string;
  /** A name that leads to a URL, if the channel has links. */
  readonly link: (name: string, url: string) => string;
  /** @param at ISO 8601. */
  readonly time: (at: string) => string;
}

/**
 * - `important`: it can change a decision, or asks the reader to act. A channel that can approve shows every such section.
 * - `normal`: shown if there is room.
 * - `detail`: a short channel only says that it exists.
 */
export type Importance = 'important' | 'normal' | 'detail';

export interface Item {
  /** Escaped. */
  readonly text: string;
  readonly advice?: Advice;
  /** The line that it is about. */
  readonly line?: string | undefined;
  /** How many things it stands for, if not one. */
  readonly count?: number | undefined;
  readonly page?: ConsolePage | undefined;
}

export interface ProblemItem {
  readonly problem: Problem | undefined;
  /** Set if it stopped this line, with the word for the line's status. */
  readonly of?: { readonly line: string; readonly status: string };
  readonly reader: Reader;
}

interface ManualItem extends Item {
  /** The plan author's, row by row and not escaped. Shown verbatim, so that they cannot imitate Lockkeeper. */
  readonly instructions: readonly string[];
}

export interface Fact {
  readonly name: string;
  /** Escaped. */
  readonly text: string;
}

type Content =
  | { readonly kind: 'list'; readonly items: readonly Item[] }
  | { readonly kind: 'problems'; readonly items: readonly ProblemItem[] }
  | { readonly kind: 'manual'; readonly items: readonly ManualItem[] }
  | { readonly kind: 'ruling'; readonly items: ShownRuling['rows'] }
  | { readonly kind: 'previews'; readonly items: readonly PreviewAddress[] }
  /** `decisions` is empty once nobody has to decide. */
  | { readonly kind: 'request'; readonly items: readonly Fact[]; readonly decisions: readonly Step[] }
  /** The report's lines with their changes, which each channel draws in its own way. */
  | { readonly kind: 'lines'; readonly items: readonly unknown[] };

export type Section = Content & {
  /** Identifies it, for layout. */
  readonly name: SectionName;
  readonly importance: Importance;
  /** What its items are, to count those that a channel leaves out. */
  readonly noun: string;
  readonly glyph?: string;
  /** Escaped, without a closing mark. */
  readonly title?: string;
  /** It has values or instructions, which not every audience may read. */
  readonly hasValues?: true;
};

export type SectionOf<Kind extends Section['kind']> = Extract<Section, { readonly kind: Kind }>;

export type SectionName =
  | 'release'
  | 'earlier-merges'
  | 'promotion'
  | 'previews'
  | 'preview-state'
  | 'losses'
  | 'rewrites'
  | 'migrations'
  | 'migration-warnings'
  | 'unrehearsed'
  | 'expected'
  | 'review'
  | 'overwrites'
  | 'shortage'
  | 'objections'
  | 'lifts'
  | 'left-out'
  | 'deletes'
  | 'replaces'
  | 'freeze'
  | 'hotfixes'
  | 'done'
  | 'orphans'
  | 'changed-values'
  | 'request'
  | 'commits'
  | 'manual'
  | 'problems'
  | 'incomplete'
  | 'assumed'
  | 'rules'
  | 'draft-rules'
  | 'stops'
  | 'not-undone'
  | 'stays'
  | 'kept'
  | 'next'
  | 'warnings'
  | 'notes'
  | 'lines'
  | 'values'
  | 'decisions'
  | 'recovery'
  | 'drift'
  | 'unmanaged';

/** A channel's layout of each kind of section. */
export type Layout<Result> = { readonly [Kind in Section['kind']]: (section: SectionOf<Kind>) => Result };

export const layOut = <Result>(section: Section, layout: Layout<Result>): Result =>
  (layout[section.kind] as (one: Section) => Result)(section);

/** An item with its advice spelled. */
export const itemText = ({ text, advice = [], line }: Item, reader: Reader, { message }: Markup): string => {
  const steps = say({ ...reader, line }, ...advice);
  return [text, steps && message(steps)].filter(Boolean).join(' ');
};

type Heading = Pick<Section, 'name' | 'importance' | 'noun' | 'glyph' | 'title' | 'hasValues'>;

export const listSection = (heading: Heading, items: readonly (Item | string)[]): Section => ({
  ...heading,
  kind: 'list',
  items: items.map((item) => (typeof item === 'string' ? { text: item } : item)),
});

/** Every step that a view offers. */
export function stepsOf(sections: readonly Section[]): Step[] {
  const advice = sections.flatMap((section) =>
    layOut<Advice>(section, {
      list: ({ items }) => items.flatMap((item) => item.advice ?? []),
      manual: ({ items }) => items.flatMap((item) => item.advice ?? []),
      problems: ({ items }) => items.flatMap(({ problem }) => (problem ? adviceOf(problem) : [])),
      request: ({ decisions }) => decisions,
      ruling: () => [],
      previews: () => [],
      lines: () => [],
    }),
  );
  return advice.filter((part) => typeof part !== 'string');
}
