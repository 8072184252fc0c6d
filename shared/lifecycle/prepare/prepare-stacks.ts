import { together } from '../../async/together.ts';
import { codeFilesIn } from '../../engine/stacks/code-files.ts';
import { savedPlanOf } from '../../engine/stacks/effects.ts';
import { kubeconfigSecret } from '../../engine/stacks/inputs.ts';
import { targetingOf } from '../../engine/stacks/targeting.ts';
import { isDenied } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { sourcesPrefix, storeEncryptedObject, teardownPrefix } from '../../iac/jobs/stored-object.ts';
import { backendId, splitInitArgs } from '../../iac/terraform/backend.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { reachable } from '../../model/config/reachable.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import { notSavedNote } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { type EncryptedArtifact, type LineSpec, type StackSpec, usesToolJob } from '../../model/run/run-line.ts';
import type { CommitSource, RunSettings } from '../../model/run/run-settings.ts';
import { outputsIn, secretsIn } from '../../plan/references.ts';
import { inexactInputs } from '../../policy/after-merge.ts';
import { isSecretAllowed } from '../../policy/authorize-lines.ts';
import { commandsOf } from '../../policy/environment-defaults.ts';
import { environmentPolicy, isProtected, policyOf } from '../../policy/policy.ts';
import { isStack } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { LeasePorts } from '../../store/lease/lease.ts';
import { listEarlierStacks } from '../../store/lease/state-index.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { readRunLines } from '../../store/runs/run-store.ts';
import type { PlannedLine } from './claimed-files.ts';
import { clusterLimits } from './cluster-limits.ts';
import { triesCommitFirst } from './commit-alone.ts';
import { destroyLines } from './destroy-lines.ts';
import { declaresDestroy, readableCheckouts, teardownsIn, withCommandSettings } from './prepare-commands.ts';
import { protectedByPolicy } from './protected-by-policy.ts';
import { releasesOfRemoval } from './scope-releases.ts';
import { failsItsLines } from './unavailable-files.ts';
import { linesWithUncommitted, withUncommittedFiles } from './uncommitted-files.ts';
import { withWatchedFiles } from './watch-stacks.ts';

/** The environment's tool settings from policy. Empty if policy has no `stacks` section, so older stacks can still be destroyed. */
function stackSpec(policy: Policy, run: Pick<Run, 'environment' | 'request'>): StackSpec {
  const { stacks, drift, readSecrets = {} } = environmentPolicy(policy, run.environment);
  const { env = {}, secrets = {}, planRole, applyRole, image, size, timeLimitMs = defaultTimeLimitMs } = stacks ?? {};
  return {
    env,
    ...policyBackends(policy),
    // Unmerged code gets only stand-ins, which `storeReadCredentials` stores under the real secret's address.
    secrets: traitsOf(run).hasReadOnlyAccess
      ? Object.fromEntries(Object.entries(secrets).filter(([, address]) => readSecrets[address] !== undefined))
      : secrets,
    ...(stacks?.clouds && { clouds: stacks.clouds }),
    ...definedFields({ planRole, applyRole, image, size }),
    ...(Object.values(policy.environments).some(({ conftest }) => conftest) && { keepsJson: true }),
    timeLimitMs,
    show: drift.show ?? [],
  };
}

function policyBackends({ environments }: Policy): Pick<StackSpec, 'backends'> {
  const ids = Object.entries(environments).map(
    ([name, { stacks }]) => [name, backendId(splitInitArgs(stacks?.env['TF_CLI_ARGS_init'] ?? '').config)] as const,
  );
  return ids.some(([, id]) => id !== undefined)
    ? { backends: Object.fromEntries(ids.map(([name, id]) => [name, id ?? 'default'])) }
    : {};
}

const defaultTimeLimitMs = 3_600_000;

/** Addresses of the secrets that an environment's tools are given. */
export const stackSecrets = (policy: Policy, run: Pick<Run, 'environment' | 'request'>): readonly string[] =>
  Object.values(stackSpec(policy, run).secrets);

const holdsStack = ({ entries }: Pick<LedgerLine, 'entries'>): boolean =>
  entries.some(({ stack }) => stack !== undefined);

/**
 * Adds tool settings and the approved saved plan to stack lines. Each phase carries the saved plan over from the previous one, so a recheck's
 * plan replaces it only if that plan is approved.
 */
export async function withStacks(
  ports: Pick<Ports, 'registry'> & LeasePorts,
  run: Run,
  lines: readonly PhaseLine[],
  policy: Policy,
  isStackLine: (spec: LineSpec) => boolean = (spec) => isStack(ports, spec),
): Promise<PhaseLine[]> {
  if (!lines.some(({ spec }) => isStackLine(spec))) return [...lines];
  // A single stack has nobody to share with, and its own build ends sooner.
  const sharesBuilds =
    environmentPolicy(policy, run.environment).stacks?.shareBuilds !== false &&
    lines.filter(({ spec }) => isStackLine(spec)).length > 1;
  const settings = {
    ...stackSpec(policy, run),
    ...(sharesBuilds && { sharesBuilds }),
    ...(isProtected(policy, run.environment) && ({ isProtected: true } as const)),
  };
  const [earlier] = await together([readRunLines(ports.table, run.id), listEarlierStacks(ports, run.repository.id)]);
  const isInCluster = ({ adapter, op }: LineSpec): boolean =>
    stackOpOf(ports.registry.find(adapter, op))?.inCluster === true;
  const inCluster = lines.some(({ spec }) => isInCluster(spec)) && {
    ...(!environmentPolicy(policy, run.environment).drift.hidesWorkloads && ({ showsWorkloads: true } as const)),
    limits: await clusterLimits(ports.table, policy, run),
  };
  const before = new Map(earlier.map((line) => [line.spec.id, line]));
  const known = new Map(earlier.map(({ spec, result }) => [spec.id, [result?.stack?.saved, spec.stack?.saved]]));
  const states = new Map(
    earlier.map(({ spec, result }) => [spec.id, result ? result.stack?.observed : spec.stack?.observed]),
  );
  return lines.map(({ spec, after }) => {
    if (!isStackLine(spec)) return { spec, after };
    const wanted = spec.approved && savedPlanOf(spec.approved)?.sha256;
    const saved = (known.get(spec.id) ?? []).find(
      (one): one is EncryptedArtifact => one !== undefined && (wanted === undefined || one.sha256 === wanted),
    );
    const observed = spec.approved && states.get(spec.id);
    const notSaved = spec.approved && before.get(spec.id)?.result?.notes?.[notSavedNote];
    const targeting = targetingOf(run, spec.id, before.get(spec.id));
    const inexact = traitsOf(run).hasReadOnlyAccess
      ? inexactInputs(policy, run.environment, secretsIn(spec.params))
      : [];
    return {
      spec: {
        ...spec,
        stack: {
          ...settings,
          ...(inexact.length > 0 && { inexact }),
          ...(isInCluster(spec) && inCluster),
          ...definedFields({ saved, observed, notSaved, targeting, rollsBack: spec.rollsBack }),
        },
      },
      after,
    };
  });
}

/**
 * Stores encrypted source archives, so tool jobs need no repository access. A missing or oversized commit fails only the lines that need it;
 * other code host errors are thrown.
 */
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

interface SourcedLines extends Pick<RunSettings, 'files'> {
  readonly lines: readonly PhaseLine[];
  /** The files of the run's commit, if a line needs them. */
  readonly archive?: Uint8Array | undefined;
}

/**
 * Stores the run's commit if a stack or command needs it, and adds the digests that `when_changed` and rules compare. An apply keeps it
 * longer if a `destroy` command may need it.
 */
export async function withRunSource(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  plan: readonly PlannedLine[],
  work: 'plan' | 'apply',
  settings: RunSettings = {},
): Promise<Pick<RunSettings, 'sources'> & SourcedLines> {
  let sources: RunSettings['sources'];
  let archive: Uint8Array | undefined;
  let files: RunSettings['files'];
  const prepared = new Map<string, PhaseLine>();
  for (const [commit, own] of Map.groupBy(lines, ({ spec }) => spec.commit ?? run.commit)) {
    const stored = await withSource(ports, { ...run, commit }, own, plan, work, settings);
    if (stored.source) sources = { ...run.settings.sources, ...sources, [commit]: stored.source };
    if (commit === run.commit) ({ archive, files } = stored);
    for (const line of stored.lines) prepared.set(line.spec.id, line);
  }
  return {
    ...definedFields({ sources, files }),
    archive,
    lines: lines.map((line) => prepared.get(line.spec.id) ?? line),
  };
}

async function withSource(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  plan: readonly PlannedLine[],
  work: 'plan' | 'apply',
  settings: RunSettings,
): Promise<SourcedLines & { readonly source?: CommitSource }> {
  const { ruled, protects = run.settings.protects ?? [] } = settings;
  if (!lines.some(({ spec }) => usesToolJob(spec) && spec.deferred === undefined)) return { lines };
  const isKept = work === 'apply' && lines.some(({ spec }) => declaresDestroy(ports, spec));
  // Whoever works on the fix has edits in their checkout.
  const only = lines.some(({ spec }) => spec.commit ?? spec.rollback) ? 'committed' : undefined;
  const users = lines.map(({ spec }) => spec).filter(usesToolJob);
  const settled = withSettings(run, settings);
  const { source, archive, working, ...files } = await (isKept
    ? keepSource(ports, settled, users, only)
    : storeSource(ports, settled, run.commit, users, sourcesPrefix, only));
  const archivesOf = (spec: LineSpec): Uint8Array[] => (working && usesToolJob(spec) ? [working] : []);
  const checked =
    protects.length > 0 ? await withUncommittedFiles(ports, withSettings(run, files), lines, archivesOf) : lines;
  const watched = archive ? withWatchedFiles(ports, checked, archive, plan) : checked;
  const codeOf = archive && ruled && codeFilesIn(ports, run, archive).digestOf;
  return {
    archive,
    source,
    ...files,
    lines: codeOf ? watched.map((line) => ({ ...line, spec: { ...line.spec, ...codeOf(line.spec) } })) : watched,
  };
}

/** A permissions boundary may deny the prefix. A `destroy` command then gets its files from the commit. */
async function keepSource(
  ports: Ports,
  run: Run,
  lines: readonly LineSpec[],
  only?: 'committed',
): Promise<StoredSource> {
  const kept = await storeSource(ports, run, run.commit, lines, teardownPrefix, only);
  if (!('problem' in kept.source && isDenied(kept.source.problem))) return kept;
  ports.log.warn('access to teardown/ is denied, so a destroy command will need its commit', { run: run.id });
  return storeSource(ports, run, run.commit, lines, sourcesPrefix, only);
}

interface StoredSource extends Pick<RunSettings, 'files'> {
  readonly source: CommitSource;
  /** What was stored. */
  readonly archive?: Uint8Array;
  /** The same, unless the run leaves uncommitted files out: this one has them. */
  readonly working?: Uint8Array;
}

/** @param lines those that may run on it. */
async function storeSource(
  ports: Ports,
  run: Run,
  commit: string,
  lines: readonly LineSpec[],
  prefix: string = sourcesPrefix,
  only?: 'committed',
): Promise<StoredSource> {
  try {
    const working = await ports.codeHost.archive(run.repository, commit, only, run.request.options.worktree);
    const users = (): string[] => linesWithUncommitted(ports, lines, working);
    const isAlone = run.settings.files === 'committed' || (await triesCommitFirst(ports, run, users));
    const archive = isAlone ? await ports.codeHost.archive(run.repository, commit, 'committed') : working;
    const source = await storeEncryptedObject(ports, `${prefix}${run.id}/`, ports.ids.fresh(), archive);
    return { source, archive, working, ...(isAlone && { files: 'committed' }) };
  } catch (error) {
    if (!(error instanceof LockkeeperError) || !failsItsLines(error.problem)) throw error;
    return { source: { problem: error.problem } };
  }
}

const withSettings = (run: Run, settings: RunSettings): Run => changedRun(run, { settings });

/** Collects the sources, secret addresses and tool settings for the stacks and commands of a removal. */
export async function stacksOfRemoval(
  ports: Ports,
  run: Run,
  taken: readonly LedgerLine[],
  policy?: Policy,
): Promise<{
  readonly sources: Pick<RunSettings, 'sources' | 'protectedEnvironments' | 'files'>;
  readonly tools: readonly string[];
  give(lines: readonly PhaseLine[]): Promise<PhaseLine[]>;
}> {
  const holding = new Set(taken.filter(holdsStack).map(({ line }) => line));
  const teardowns = taken.flatMap(teardownsIn);
  const destroying = new Set(taken.filter((line) => teardownsIn(line).length > 0).map(({ line }) => line));
  if (holding.size + destroying.size === 0) return { sources: {}, tools: [], give: async (lines) => [...lines] };
  // An invalid policy must not keep previews alive, so fall back to the defaults.
  const read = policy ?? (await loadPolicy(ports, run.repository).catch(() => undefined));
  const known = read ?? policyOf();
  const commands = read ? environmentPolicy(read, run.environment).commands : commandsOf({});
  const entries = taken.flatMap((line) => line.entries).filter(({ createdBy }) => createdBy !== 'adopted');
  const addresses = [
    ...teardowns.flatMap(({ destroy }) => Object.values(destroy.secrets)),
    ...entries.flatMap((entry) => kubeconfigSecret(ports, entry) ?? []),
  ];
  const { kept, archives: keptArchives } = await readableCheckouts(ports, teardowns);
  const commits = new Map(taken.map((line) => [line.line, commitsToRemove(line, kept)]));
  const current = await releasesOfRemoval(ports, run, entries);
  const needed = [...commits.values(), current.releasesAt ?? []].flat();
  const users = (commit: string): LineSpec[] =>
    destroyLines(taken.filter(({ line }) => commits.get(line)?.includes(commit))).map(({ spec }) => spec);
  const { sources, archives, ...files } = await storeSources(ports, run, needed, users);
  // Only a removal that needs approval is planned, which is when the caller has the policy.
  const isProtectedRemoval = policy !== undefined || run.settings.gated;
  const archivesOf = ({ id }: LineSpec): Uint8Array[] =>
    (commits.get(id) ?? []).flatMap((commit) => archives.get(commit) ?? []);
  const keptOf = ({ id }: LineSpec): Uint8Array[] =>
    taken
      .filter(({ line }) => line === id)
      .flatMap(teardownsIn)
      .flatMap(({ checkout }) => (checkout && keptArchives.get(checkout.object)) ?? []);
  return {
    sources: {
      sources: { ...sources, ...kept },
      ...files,
      // A `destroy` command gets no credential of what these environments use.
      ...(destroying.size > 0 && protectedByPolicy(known)),
    },
    tools: [
      ...(holding.size > 0 ? stackSecrets(known, run) : []),
      ...addresses.filter((address) => isSecretAllowed(known, run.environment, address)),
    ],
    async give(lines) {
      const configured = withCommandSettings(lines, commands, ({ id }) => destroying.has(id));
      const given = (await withStacks(ports, run, configured, known, ({ id }) => holding.has(id))).map((line) =>
        line.spec.stack ? { ...line, spec: { ...line.spec, stack: { ...line.spec.stack, ...current } } } : line,
      );
      return isProtectedRemoval
        ? [...(await withUncommittedFiles(ports, withSettings(run, files), given, archivesOf, keptOf))]
        : given;
    },
  };
}

/** The commits whose files the removal of a line runs. @param kept the checkouts that teardowns have kept, by object name. */
const commitsToRemove = (line: LedgerLine, kept: Readonly<Record<string, EncryptedArtifact>>): string[] => [
  ...line.entries.flatMap(({ stack, createdBy }) => (stack && createdBy !== 'adopted' ? stack.commit : [])),
  ...teardownsIn(line).flatMap(({ commit, checkout }) => (checkout && kept[checkout.object] ? [] : commit)),
];

/** The links of each stack, by line id. */
export function stackLinks(
  ports: Pick<Ports, 'registry'>,
  lines: readonly ActiveLine[],
): ReadonlyMap<string, Pick<LineSpec, 'links'>> {
  const stacks = lines.filter((line) => isStack(ports, line));
  const needs = new Map(lines.map((line) => [line.id, line.needs]));
  const references = lines.flatMap(({ params }) => outputsIn(params));
  const linked = stacks.map(({ id, dependsOn }) => {
    const reached = reachable(dependsOn ?? [], (one) => needs.get(one));
    return { id, upstream: stacks.map((stack) => stack.id).filter((other) => reached.has(other)) };
  });
  const awaited = new Set(linked.flatMap(({ upstream }) => upstream));
  const usedOf = (id: string): string[] => [
    ...new Set(references.filter(({ line }) => line === id).map(({ output }) => output)),
  ];
  return new Map(
    linked.map(({ id, upstream }) => [
      id,
      { links: { upstream, hasDownstream: awaited.has(id), usedOutputs: usedOf(id) } },
    ]),
  );
}
