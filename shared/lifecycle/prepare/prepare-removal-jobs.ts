import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { modeOf } from '../../model/run/mode.ts';
import { keepsResources, type Run } from '../../model/run/run.ts';
import type { CommitSource, RunSettings } from '../../model/run/run-settings.ts';
import type { Ports } from '../../runtime/ports.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { controllerKinds } from '../kinds/controller-kinds.ts';
import type { LineEdit, RemovalNeeds } from '../kinds/definition/controller-kind.ts';
import { storeSource, withSettings } from '../sources/store-source.ts';
import { withUncommittedFiles } from '../sources/uncommitted-files.ts';
import { destroyLines } from './destroy-lines.ts';

export interface RemovalJobs {
  readonly settings: Pick<RunSettings, 'sources' | 'protectedEnvironments' | 'files'>;
  /** Addresses of the secrets that the jobs get. */
  readonly secrets: readonly string[];
  configure(lines: readonly PhaseLine[]): Promise<readonly PhaseLine[]>;
}

/** Asks each kind what the tool jobs of a removal need, and stores their sources. @param policy if the caller has read it. */
export async function prepareRemovalJobs(
  ports: Ports,
  run: Run,
  selected: readonly LedgerLine[],
  policy?: Policy,
): Promise<RemovalJobs> {
  let read: Promise<Policy | undefined> | undefined = policy && Promise.resolve(policy);
  const readPolicy = (): Promise<Policy | undefined> =>
    (read ??= loadPolicy(ports, run.repository).catch(() => undefined));
  const needs: RemovalNeeds[] = [];
  for (const kind of Object.values(controllerKinds)) {
    const found = await kind.prepareRemoval({ ports, run, selected, readPolicy });
    if (found) needs.push(found);
  }
  if (needs.length === 0) return { settings: {}, secrets: [], configure: async (lines) => lines };
  const commits = new Map(selected.map((line) => [line.line, needs.flatMap(({ commitsOf }) => commitsOf(line))]));
  const users = (commit: string): LineSpec[] =>
    destroyLines(selected.filter(({ line }) => commits.get(line)?.includes(commit))).map(({ spec }) => spec);
  const needed = [...commits.values(), ...needs.map(({ otherCommits = [] }) => otherCommits)].flat();
  const { sources, archives, ...files } = await storeSources(ports, run, needed, users);
  const archivesOf = ({ id }: LineSpec): Uint8Array[] =>
    (commits.get(id) ?? []).flatMap((commit) => archives.get(commit) ?? []);
  const keptOf = ({ id }: LineSpec): Uint8Array[] =>
    selected.filter(({ line }) => line === id).flatMap((line) => needs.flatMap((need) => need.keptOf?.(line) ?? []));
  let settings: RemovalJobs['settings'] = { sources, ...files };
  for (const { settings: own } of needs)
    settings = { ...settings, ...own, sources: { ...settings.sources, ...own?.sources } };
  return {
    settings,
    secrets: needs.flatMap(({ secrets }) => secrets),
    async configure(lines) {
      let configured = lines;
      for (const need of needs) configured = await need.configure(configured);
      // Only a removal that needs approval is planned, which is when the caller has the policy.
      const isProtected = policy !== undefined || run.settings.gated;
      return isProtected
        ? withUncommittedFiles(ports, withSettings(run, files), configured, archivesOf, keptOf)
        : configured;
    },
  };
}

/** Has each kind plan or make its transfers. Undefined if one has to wait for a lease. */
export async function transferRemovedWork(
  step: 'planTransfer' | 'transfer',
  ports: Ports,
  run: Run,
  selected: readonly LedgerLine[],
): Promise<LineEdit | undefined> {
  const edits: LineEdit[] = [];
  for (const kind of keepsResources(run) ? [] : Object.values(controllerKinds)) {
    const edit = await kind[step](ports, run, selected);
    if (!edit) return undefined;
    edits.push(edit);
  }
  return (lines) => edits.reduce((edited, edit) => edit(edited), lines);
}

async function storeSources(
  ports: Ports,
  run: Run,
  commits: readonly string[],
  linesAt: (commit: string) => readonly LineSpec[],
): Promise<
  Pick<RunSettings, 'files'> & {
    readonly sources: Record<string, CommitSource>;
    readonly archives: ReadonlyMap<string, Uint8Array>;
  }
> {
  const sources = { ...run.settings.sources };
  const archives = new Map<string, Uint8Array>();
  let { files } = run.settings;
  for (const commit of new Set(commits)) {
    const stored = await storeSource(ports, run, commit, linesAt(commit));
    sources[commit] = stored.source;
    files ??= stored.files;
    // Only a local one can be a working tree, and a function's memory is limited.
    if (stored.working && modeOf(ports).readsCheckout) archives.set(commit, stored.working);
  }
  return { sources, archives, ...definedFields({ files }) };
}
