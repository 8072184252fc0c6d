/**
 * Finds the repository's local ledger from any of its folders and worktrees. A new one goes to the root of the main
 * worktree. A ledger stores plan paths relative to the folder that it is in, so the command runs as if started there.
 */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { planSpellings } from '../../../../shared/plan/plan-path.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { inCi } from '../../checkout/git/ci-variables.ts';
import { planFolders, realPath, worktreesOf } from '../../checkout/git/worktrees.ts';
import { isFile, isPlanName } from '../../checkout/project/plan-name.ts';
import { defaultStateDir, repositoryRoot, resolveFiles } from '../../checkout/project/project-folder.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import { chosenPlan, type Invocation, type Target } from '../../model/input.ts';
import type { Selectors } from '../../selectors/declarations.ts';
import { resolveSelectors } from '../../selectors/resolve.ts';

type Flags = Target & Partial<Invocation>;

/** Where a command runs, and its input with paths from there. */
export interface Located<I> {
  readonly cwd: string;
  readonly input: I;
  /** For the backend. `input` keeps the typed one, so that suggested commands need no `--state-dir`. */
  readonly stateDir: string;
  /** They name the repository's other ledgers. */
  readonly notes?: readonly string[];
}

/** A state folder, which may not exist. */
interface Candidate {
  readonly folder: string;
  readonly worktree: string;
  /** The project folder that it is in, relative to `worktree`. */
  readonly project: string;
}

/** These open no local ledger, or pass their folder on to the commands that do. */
const withoutLedger =
  /^(?:init|validate|recipes|schema|completion|mcp|dispatch|merge-preview|setup|secrets.*|retire|clean-up)$/;
/** For these, `--plan` is only a filter. */
const filtersByPlan = /^(?:status|runs|approve|reject)$/;
/** These open the folder themselves, without the backend. */
const opensFolder = /^(?:keys|doctor|simulate|ui|state .*)$/;

/** Changes no ledger. A command that names its state, in a flag or a variable, stays as it was typed. */
export async function findLedger<I extends Flags>(
  name: string,
  selectors: Selectors,
  input: I,
  context: Context,
): Promise<Located<I>> {
  const asTyped = { cwd: context.cwd, input, stateDir: input.stateDir };
  const movesState = name.startsWith('state ');
  if (withoutLedger.test(name) || input.installation !== undefined || input.stateDir !== defaultStateDir)
    return asTyped;
  if (!movesState && stateUrlOf(input, context.environment) !== undefined) return asTyped;

  const cwd = realPath(context.cwd);
  const root = repositoryRoot(cwd);
  const worktrees = worktreesOf(root);
  const at = (worktree: string, project: string): Candidate => ({
    folder: join(worktree, project, defaultStateDir),
    worktree,
    project,
  });
  const [own, home] = [at(root, relative(root, cwd)), at(worktrees[0], '')];
  // Another subfolder's ledger has nothing of a subfolder's plan, but may have what a command at the root asks for.
  const projects = [own.project, '', ...(cwd === root ? planFolders(root).filter((one) => one !== '.') : [])];
  const places = projects.flatMap((project) => [root, ...worktrees].map((worktree) => at(worktree, project)));
  const existing = places.filter(({ folder }) => existsSync(folder));
  if (own.folder === home.folder && existing.every(({ folder }) => folder === own.folder)) return asTyped;

  const ledgers = await ledgersAmong(existing, input.sim);
  const [first, second] = ledgers.filter(({ project }) => project !== own.project && project !== '');
  const fitting = ledgers.filter(({ project }) => project === own.project || project === '');
  // A CI job's cache names its own folder, and a copy from PostgreSQL has paths relative to it.
  const fresh = inCi(context.environment) || movesState ? own : home;
  const used =
    fitting.find(({ isReleased }) => isReleased) ??
    fitting.find(({ folder }) => folder === own.folder || folder === fresh.folder) ??
    (first?.isReleased && !second && (await meansProject(first, selectors, input, context)) ? first : fresh);
  if (input.stateDirGiven) {
    // Suggested commands leave the default out, and would then use the other ledger.
    const stateDir = used.folder === own.folder ? input.stateDir : own.folder;
    return { cwd: context.cwd, input: { ...input, stateDir }, stateDir };
  }
  const notes = ledgerNotes(used, ledgers, root, home);
  if (used.folder === own.folder) return { ...asTyped, notes };

  const project = movesState ? cwd : join(root, used.project);
  const stateDir = used.folder === join(project, defaultStateDir) ? defaultStateDir : used.folder;
  const moved = project === cwd ? input : fromFolder(project, cwd, name, selectors, input);
  return { cwd: project, input: opensFolder.test(name) ? { ...moved, stateDir } : moved, stateDir, notes };
}

type Ledger = Candidate & { readonly isReleased: boolean };

/** Keeps the order, and the first of several links to one folder. A folder can hold a user's secrets before its first run. */
async function ledgersAmong(candidates: readonly Candidate[], sim: boolean): Promise<Ledger[]> {
  const { hasState } = await import('./migration/migrate.ts');
  const { hasReceipts } = await import('./state/ledger-folders.ts');
  const ledgers = new Map<string, Ledger>();
  for (const candidate of candidates) {
    const folder = join(realPath(candidate.folder), sim ? 'sim' : '');
    if (!ledgers.has(folder) && (hasState(folder) || existsSync(join(folder, 'secrets.json'))))
      ledgers.set(folder, { ...candidate, isReleased: await hasReceipts(folder) });
  }
  return [...ledgers.values()];
}

/** Whether a command at the root can only mean the plans of this subfolder. */
async function meansProject(
  { project }: Candidate,
  { readsPlanFile }: Selectors,
  input: Flags,
  context: Context,
): Promise<boolean> {
  const { cwd } = context;
  if (!existsSync(join(cwd, project)) || planSpellings(defaultPlanPath).some((one) => isFile(cwd, one))) return false;
  if (chosenPlan({ plan: defaultPlanPath, ...input }) === undefined) return !readsPlanFile;
  const { plan = '' } = await resolveSelectors({ uses: [], readsPlanFile: true }, input, context);
  return realPath(dirname(resolve(cwd, plan))) === realPath(join(cwd, project));
}

/** The input of a command that moves from the folder `from` to `to`. A subfolder's default plan stays selected. */
function fromFolder<I extends Flags>(to: string, from: string, name: string, { uses }: Selectors, input: I): I {
  const rebased = (path: string): string =>
    isPlanName(path) && !isFile(from, path) ? path : relative(to, resolve(from, path));
  const { plan = defaultPlanPath, planWords } = input;
  const isImplied = uses.includes('plan') && !filtersByPlan.test(name) && !input.allPlans && isFile(from, plan);
  return {
    ...input,
    ...resolveFiles(input, from),
    ...(to === repositoryRoot(from) && { fromSubfolder: true }),
    ...((isImplied || chosenPlan({ ...input, plan }) !== undefined) && { plan: rebased(plan), planGiven: true }),
    ...(name === 'move' && input.to !== undefined && { to: rebased(input.to) }),
    ...(planWords && { planWords: new Map([...planWords].map(([path, word]) => [rebased(path), word])) }),
  };
}

function ledgerNotes(used: Candidate, ledgers: readonly Ledger[], root: string, home: Candidate): string[] {
  const shown = (path: string): string => plain(path, path.length);
  const others = ledgers.filter(({ folder }) => realPath(folder) !== realPath(used.folder));
  const isLinked = used.worktree !== home.worktree && ledgers.includes(used as Ledger);
  return [
    ...others.map(({ folder, project, isReleased }) => {
      const content = isReleased ? 'with releases of its own' : 'without releases';
      return `Using the ledger in ${shown(used.folder)}. This repository has another in ${shown(folder)}, ${content}. To use that one, run the command in ${shown(join(root, project))} with --state-dir ${shown(shellQuote(folder))}`;
    }),
    ...(isLinked && !relative(used.worktree, realPath(used.folder)).startsWith('..')
      ? [`The ledger is in ${shown(used.folder)}. Removing that worktree would delete it.`]
      : []),
  ];
}
