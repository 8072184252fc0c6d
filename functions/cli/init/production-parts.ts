/** What `init` can add for production, and how it asks for that. */

import { registry } from '../../../shared/adapters/registry.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { defaultPlanPath, type Plan, type PlanLine } from '../../../shared/model/config/plan.ts';
import { allOps, type Op } from '../../../shared/model/op/op.ts';
import type { ProductionPart } from '../model/input.ts';
import { confirm, type Prompt } from '../output/prompt.ts';
import { type none, starters } from './detect.ts';
import { linesToRepeat, production, productionMigrations, runsIn, withoutCounterpart } from './production-lines.ts';
import type { Section } from './sections.ts';

export type Part = Exclude<ProductionPart, typeof none>;

const titlesOf = (adapters: readonly string[]): string =>
  starters.flatMap(({ id, title }) => (adapters.includes(id) ? [title] : [])).join(' or ');

const usesAdapter = ({ lines, providers }: Plan, name: string): boolean =>
  name in providers || lines.some(({ adapter }) => adapter === name);

export const hostsOf = (plan: Plan): Section[] => starters.filter(({ id, host }) => host && usesAdapter(plan, id));

const copyingOps = (): Op[] => allOps(registry).filter(({ copies }) => copies);

export const copyingOpOf = (plan: Plan): Op | undefined =>
  copyingOps().find(({ adapter }) => usesAdapter(plan, adapter));

export const isPromotion = (line: PlanLine): boolean =>
  runsIn(line, production) && registry.find(line.adapter, line.op)?.promotes !== undefined;

interface PartRow {
  /** What it adds, as a noun. */
  readonly adds: string;
  promptText(plan: Plan): string;
  /** Why the plan cannot have it with the chosen parts, as a sentence. */
  obstacle(plan: Plan, chosen: readonly Part[]): string | undefined;
}

const rows: Readonly<Record<Part, PartRow>> = {
  migrate: {
    adds: "production's migration",
    promptText: () => 'Migrate production too, after a merge and an approval?',
    obstacle(plan) {
      if (linesToRepeat(plan).length + productionMigrations(plan).length > 0) return undefined;
      const [line] = withoutCounterpart(plan);
      return line
        ? `Line ${line.id} names no \`migrations\`, so its command may not be safe for production.`
        : 'No line migrates previews, so there is no command to repeat.';
    },
  },
  promote: {
    adds: 'a promotion that waits for it',
    promptText: (plan) =>
      `Should the code go live at ${titlesOf(hostsOf(plan).flatMap(({ id, host }) => (host?.promotion ? [id] : [])))} only after that migration?`,
    obstacle: (plan) =>
      hostsOf(plan).some(({ host }) => host?.promotion)
        ? undefined
        : `Only an app at ${titlesOf(starters.flatMap(({ id, host }) => (host?.promotion ? [id] : [])))} can be promoted.`,
  },
  rehearse: {
    adds: 'a rehearsal',
    promptText: () =>
      "Rehearse migrations on a copy of production's database? Merged code then reads production's rows before anyone approves.",
    obstacle(plan, chosen) {
      if (!copyingOpOf(plan))
        return `Only a database at ${titlesOf(copyingOps().map((op) => op.adapter))} can be copied.`;
      const getsLine = chosen.includes('migrate') && linesToRepeat(plan).length > 0;
      if (getsLine || productionMigrations(plan).some(({ params }) => 'migrations' in params)) return undefined;
      return 'No line of production has `migrations`, so there is nothing to rehearse.';
    },
  },
};

const allParts = Object.keys(rows) as Part[];

/** What to offer unasked. Nothing, once production has the previews' migrations. */
const offeredParts = (plan: Plan): Part[] =>
  linesToRepeat(plan).length === 0
    ? []
    : allParts.filter(
        (part) => !rows[part].obstacle(plan, allParts) && !(part === 'promote' && plan.lines.some(isPromotion)),
      );

/** The parts that the flag names, or else those that the user accepts. @throws LockkeeperError USAGE */
export async function chooseParts(
  plan: Plan,
  flag: readonly ProductionPart[] | undefined,
  prompt: Prompt | undefined,
): Promise<Part[]> {
  if (flag) return checkedParts(plan, flag);
  const chosen: Part[] = [];
  for (const part of prompt ? offeredParts(plan) : []) {
    if (prompt && (await confirm(prompt, rows[part].promptText(plan)))) chosen.push(part);
    else if (part === 'migrate') break;
  }
  return chosen;
}

function checkedParts(plan: Plan, flag: readonly ProductionPart[]): Part[] {
  const chosen = allParts.filter((part) => flag.includes(part));
  for (const part of chosen) {
    const obstacle = rows[part].obstacle(plan, chosen);
    if (obstacle === undefined) continue;
    const possible = offeredParts(plan);
    const instead =
      possible.length > 0 ? `This plan can have: --production ${possible.join(',')}.` : `Leave out ${part}.`;
    throw usageError(`--production ${part} is not possible. ${obstacle}`, `Nothing was written. ${instead}`);
  }
  return chosen;
}

export const stepFor = (parts: readonly Part[], path: string, to: string): Step => ({
  verb: 'init',
  flags: { production: parts.join(','), plan: path === defaultPlanPath ? undefined : path },
  to,
});

/** The sentences that offer the parts. Undefined if there are none. */
export function offerText(plan: Plan, path: string): string | undefined {
  const parts = offeredParts(plan);
  if (parts.length === 0) return undefined;
  const adds = new Intl.ListFormat('en-GB').format(parts.map((part) => rows[part].adds));
  const step = stepFor(parts, path, `add ${adds}`);
  const exposure = "With `rehearse`, merged code reads production's rows before anyone approves.";
  return say(anyReader, step, parts.includes('rehearse') ? exposure : undefined);
}
