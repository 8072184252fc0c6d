import { canonicalJson } from '../../json/canonical-json.ts';
import type { SchemaRisks } from '../schema/risks.ts';
import { findChangedValues, findPlanDifferences, resourceOf } from './differences.ts';
import type { Effect } from './effect.ts';

/**
 * What must stay the same for a decision to carry over to another plan (P7). A plan's digest binds its commit and plan
 * file, and so its effects need not say everything. Terms have no commit, and so they also hold how each line is
 * defined and which code runs.
 */
export interface Terms {
  /** The lines that write, sorted by id. */
  readonly lines: readonly LineTerms[];
  /** The id of the commit's files, if a line runs code. */
  readonly tree?: string;
  /** Digest of what applies to the whole plan: its protected environments and its handling of failures. */
  readonly settings: string;
}

export interface LineTerms {
  readonly id: string;
  /** Digest of the line's op, parameters, references and provider account. */
  readonly definition: string;
  readonly effects: readonly Effect[];
  /** A command, stack or promotion. */
  readonly runsCode?: true;
  /** Digest of the overwritten edits that only a scan has read. The effects do not show them. */
  readonly scannedEdits?: string;
  /** The losses and unrehearsed migrations, if the plan is bound to any. */
  readonly schema?: SchemaRisks;
}

/** How a plan differs from one that was approved. */
export interface TermsDifference {
  /** The lines to review. Without `resources`, all of the line's changes. */
  readonly lines: readonly { readonly id: string; readonly resources?: readonly string[] }[];
  /** One sentence for each difference that the changes alone do not show. */
  readonly reasons: readonly string[];
}

const maxListedResources = 200;

export function compareTerms(approved: Terms, now: Terms): TermsDifference {
  if (approved.settings !== now.settings)
    return { lines: now.lines.map(({ id }) => ({ id })), reasons: [settingsText] };
  const before = new Map(approved.lines.map((line) => [line.id, line]));
  const compared = now.lines.map((line) => compareLine(before.get(line.id), line, approved.tree !== now.tree));
  const gone = approved.lines.filter(({ id }) => !now.lines.some((line) => line.id === id));
  return {
    lines: compared.flatMap(({ lines }) => lines),
    reasons: [...compared.flatMap(({ reasons }) => reasons), ...gone.map(({ id }) => `Line ${id} no longer changes.`)],
  };
}

const settingsText = 'The protected environments, on_failure or rollback changed.';

function compareLine(approved: LineTerms | undefined, now: LineTerms, hasOtherFiles: boolean): TermsDifference {
  const { id } = now;
  if (!approved) return { lines: [{ id }], reasons: [] };
  if (now.runsCode && hasOtherFiles)
    return {
      lines: [{ id }],
      reasons: [`Line ${id} runs code, and the commit has other files than the approved one.`],
    };
  if (approved.definition !== now.definition)
    return { lines: [{ id }], reasons: [`The definition or provider account of line ${id} changed.`] };
  if (canonicalJson(approved.schema ?? {}) !== canonicalJson(now.schema ?? {}))
    return {
      lines: [{ id }],
      reasons: [`Line ${id} has other losses or unrehearsed migrations than the approved one.`],
    };
  if (canonicalJson(approved) === canonicalJson(now)) return { lines: [], reasons: [] };
  const plans = [{ lines: [approved] }, { lines: [now] }] as const;
  const { gone = [], other = [] } = Object.groupBy(findPlanDifferences(...plans), ({ what }) =>
    what === 'gone' ? what : 'other',
  );
  const resources = [...other.map(({ resource }) => resource), ...findChangedValues(...plans).map(resourceOf)];
  const isListed = resources.length <= maxListedResources && resources.length + gone.length > 0;
  return {
    lines: [isListed ? { id, resources } : { id }],
    reasons: gone.map(({ resource }) => `${resource} of line ${id} no longer changes.`),
  };
}
