import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { retry } from '../../shared/async/retry.ts';
import type { SourceTree } from '../../shared/iac/checkout/tree.ts';
import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { unapprovedAddresses, unownedAddresses } from '../../shared/iac/values/compare-changes.ts';
import { sha256 } from '../../shared/json/sha256.ts';
import type { StateFacts } from '../../shared/model/iac/state-facts.ts';
import type {
  EncryptedObjectRef,
  StackPlan,
  Tool,
  ToolFailure,
  ToolOutcome,
  ToolWarning,
  ToolWork,
} from '../../shared/model/iac/tool-work.ts';
import { openDownloadCache } from './cache/download-cache.ts';
import type { CacheStore } from './cache/store.ts';
import { checkFetchedModules, checkOut, withGapNamed } from './checkout/check-out.ts';
import { pathInSource } from './checkout/source.ts';
import { publicDiagnostic } from './diagnostics/public-diagnostic.ts';
import { ToolFailed } from './diagnostics/tool-failed.ts';
import type { ToolLog } from './diagnostics/tool-log.ts';
import { createToolLog } from './diagnostics/tool-log.ts';
import { checkState, rejectExistingDeletions, type SeeState } from './driver/check-state.ts';
import type { ApplyResult, DriverContext, DriverFactory, PlanToApply, ToolDriver } from './driver/driver.ts';
import { installTool } from './install/install.ts';
import { versionsToInstall, versionWarning } from './install/versions.ts';
import type { PrivateFolder } from './process/private-folder.ts';
import { createProcessRunner } from './process/run-tool.ts';
import { pulumiDriver } from './pulumi/driver.ts';
import { withCachedPackages } from './pulumi/package-cache.ts';
import { terraformDriver } from './terraform/driver.ts';
import { terragruntDriver } from './terraform/terragrunt.ts';

const drivers: Readonly<Record<Tool, DriverFactory>> = {
  terraform: terraformDriver,
  tofu: terraformDriver,
  terragrunt: terragruntDriver,
  pulumi: pulumiDriver,
};

const createDriver = (job: DriverContext): ToolDriver => drivers[job.work.tool](job);

export interface JobRuntime {
  readonly folder: PrivateFolder;
  /** Reads an encrypted object from the bucket. Returns undefined if it does not exist. */
  readonly object: (name: string) => Promise<string | undefined>;
  readonly cacheStore?: CacheStore;
  /** The job's `PATH`. */
  readonly path: string;
  /** Download the tool from its release site instead of using one on `PATH`. */
  readonly fetchesTool?: boolean;
  /** When the job began, RFC 3339. */
  readonly began: string;
  /** Aborts with `timed-out` or `stopped` when the tool must stop. */
  readonly ending: AbortSignal;
  readonly graceMs: number;
  readonly sleep: (ms: number) => Promise<void>;
  /** Replaces the process runner in tests. */
  readonly runs?: typeof createProcessRunner;
}

/** Runs the work and returns its outcome. Never throws, and always removes the job's folder. */
export async function executeWork(work: ToolWork, runtime: JobRuntime): Promise<ToolOutcome> {
  const log = createToolLog(work);
  const warnings: ToolWarning[] = [];
  let observed: StateFacts | undefined;
  const noted = (): Pick<ToolOutcome, 'warnings' | 'observed'> => ({
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(observed && { observed }),
  });
  const see: SeeState = (facts) => {
    observed = facts;
  };
  try {
    const done = await prepareAndRun(work, runtime, log, (warning) => warnings.push(warning), see);
    return { format: 1, toolOutput: log.text(), ...noted(), ...done };
  } catch (error) {
    const failed =
      error instanceof ToolFailed
        ? error
        : new ToolFailed({
            cause: causeOf(work),
            message: 'The tool job failed unexpectedly. See the tool output for details.',
          });
    if (!(error instanceof ToolFailed))
      log.append(error instanceof Error ? (error.stack ?? error.message) : 'A value that is not an Error was thrown.');
    const diagnostics = failed.failure.diagnostics.map((one) => publicDiagnostic(one, work.root.path, log));
    return { format: 1, toolOutput: log.text(), ...noted(), ...withoutSecrets(work, failed.failure), diagnostics };
  } finally {
    runtime.folder.remove();
  }
}

/** Masks secrets in resource addresses, which are stored in the ledger. */
function withoutSecrets(work: ToolWork, { done, notDone, ...failure }: ToolFailure): ToolFailure {
  const { mask } = createToolLog(work);
  return { ...failure, ...(done ? { done: done.map(mask) } : {}), ...(notDone ? { notDone: notDone.map(mask) } : {}) };
}

const causeOf = (work: ToolWork): 'plan-failed' | 'apply-failed' =>
  work.do === 'plan' ? 'plan-failed' : 'apply-failed';

type WorkResult =
  | { readonly did: 'planned'; readonly plan: StackPlan }
  | ({ readonly did: 'applied'; readonly plan?: StackPlan } & ApplyResult);

async function prepareAndRun(
  work: ToolWork,
  runtime: JobRuntime,
  log: ToolLog,
  warn: DriverContext['warn'],
  see: SeeState,
): Promise<WorkResult> {
  const { folder, began, ending, graceMs, sleep, fetchesTool, cacheStore, runs = createProcessRunner } = runtime;
  const [source, home, tmp, own] = ['source', 'home', 'tmp', 'own'].map((name) => join(folder.path, name)) as [
    string,
    string,
    string,
    string,
  ];
  for (const directory of [home, tmp, own]) mkdirSync(directory, { mode: 0o700 });
  // Verify the saved plan first, so that nothing runs if it was altered.
  const approved = work.do === 'apply' ? await loadApprovedPlan(work, runtime, own) : undefined;
  const tree = checkOut(
    await loadVerifiedObject(work.source, runtime, 'source-unusable', "the commit's files"),
    source,
    work,
  );
  const root = pathInSource(source, source, work.root.path, 'folder');
  const path = await resolveToolPath(work, runtime, tree, approved);
  const environment = { ...work.environment, PATH: path, HOME: home, TMPDIR: tmp };
  const run = runs({ cwd: root, environment, ending, graceMs, guard: folder.guard });
  const cache =
    cacheStore && work.cacheKey
      ? openDownloadCache({ store: cacheStore, key: work.cacheKey, staging: own, log, signal: ending })
      : undefined;
  const job: DriverContext = {
    work,
    source,
    root,
    folder: own,
    machine: fetchesTool ? 'temporary' : 'persistent',
    began,
    log,
    warn,
    run,
    sleep,
    cache,
  };
  return runDriver(job, tree, home, approved, see).catch((error: unknown) =>
    Promise.reject(withGapNamed(error, tree, log.text())),
  );
}

async function runDriver(
  job: DriverContext,
  tree: SourceTree,
  home: string,
  approved: PlanToApply | undefined,
  see: SeeState,
): Promise<WorkResult> {
  const { work, root, log, warn } = job;
  const driver = createDriver(job);
  const version = await driver.version();
  const mismatch = versionWarning(tree, work, version);
  if (mismatch !== undefined) warn({ code: 'TOOL_WARNING', message: mismatch });
  const prepare = (): Promise<void> => driver.prepare(approved);
  await (work.tool === 'pulumi' ? withCachedPackages({ ...job, home }, tree, prepare) : prepare());
  checkFetchedModules(tree, root, work);
  await checkState(work, driver, see);
  const readBack = async (): Promise<void> => see(work.expects === undefined ? undefined : await driver.readState());
  if (approved !== undefined) return { did: 'applied', ...(await driver.apply(approved).finally(readBack)) };
  const plan = await driver.plan(version);
  if (work.do === 'plan') return { did: 'planned', plan };
  rejectUnapprovedChanges(work, plan, log);
  rejectSecretAddresses(work, plan);
  rejectExistingDeletions(work, plan);
  return { did: 'applied', plan, ...(await applyFreshPlan(driver, plan).finally(readBack)) };
}

/** The job's `PATH`. A commit chooses only the version of a tool, never where it comes from. */
async function resolveToolPath(
  work: ToolWork,
  { folder, path, ending, fetchesTool }: JobRuntime,
  tree: SourceTree,
  approved?: PlanToApply,
): Promise<string> {
  if (!fetchesTool) return path;
  const installed = new Set<string>();
  for (const [tool, version] of versionsToInstall(tree, work, approved?.file))
    installed.add(await installTool(tool, version, { folder: join(folder.path, 'tool'), ending }));
  return [...installed, path].join(':');
}

/** Without an approved plan file, a fresh plan may contain only approved changes and, if `only` is set, may delete only those resources. */
function rejectUnapprovedChanges({ approved, only }: ToolWork, plan: StackPlan, log: ToolLog): void {
  const unapproved = approved === undefined ? [] : unapprovedAddresses(approved.changes, plan.changes);
  const rejected = [...unapproved, ...(only === undefined ? [] : unownedAddresses(only, plan.changes, log.mask))];
  if (rejected.length === 0) return;
  const diagnostics = rejected.map((address) => ({ severity: 'error', kind: 'not-approved', address }) as const);
  throw new ToolFailed({
    cause: 'not-approved',
    message: 'The new plan contains unapproved changes. Nothing was applied.',
    diagnostics,
    planned: plan,
  });
}

/** Addresses are stored in plain text. When one job both plans and applies, no earlier step has checked them for secrets. */
function rejectSecretAddresses(work: ToolWork, { changes }: StackPlan): void {
  // Existing resources with such an address can still be destroyed.
  if (work.destroys) return;
  const { mask } = createToolLog(work);
  const leaking = changes.map(({ address }) => address).filter((address) => mask(address) !== address);
  if (leaking.length === 0) return;
  const diagnostics = leaking.map(
    (address) => ({ severity: 'error', kind: 'secret-in-address', address: mask(address) }) as const,
  );
  throw new ToolFailed({
    cause: 'plan-failed',
    message: 'A resource address would contain a secret value. Nothing was applied.',
    diagnostics,
  });
}

async function applyFreshPlan(driver: ToolDriver, plan: StackPlan): Promise<ApplyResult> {
  try {
    return await driver.apply({ changes: plan.changes, ...(plan.state === undefined ? {} : { state: plan.state }) });
  } catch (error) {
    if (error instanceof ToolFailed) throw new ToolFailed({ ...error.failure, planned: plan });
    throw error;
  }
}

/** Verifies the saved plan against its approved hash and writes those exact bytes to a file for the tool. */
async function loadApprovedPlan(work: ToolWork, runtime: JobRuntime, folder: string): Promise<PlanToApply> {
  const { approved } = work;
  if (approved?.plan === undefined)
    throw new ToolFailed({ cause: 'plan-altered', message: 'There is no saved plan to apply.' });
  const { plan, state, changes } = approved;
  const bytes = await loadVerifiedObject(plan, runtime, 'plan-altered', 'the saved plan');
  const file = join(folder, 'approved.plan');
  writeFileSync(file, bytes, { mode: 0o600 });
  return { file, changes, ...(state === undefined ? {} : { state }) };
}

async function loadVerifiedObject(
  reference: EncryptedObjectRef,
  runtime: JobRuntime,
  cause: 'plan-altered' | 'source-unusable',
  what: string,
): Promise<Buffer> {
  const body = await readObject(reference.object, runtime, what);
  if (body === undefined) throw new ToolFailed({ cause, message: `The stored object for ${what} is missing.` });
  let bytes: Buffer;
  try {
    bytes = decryptObject(body, reference);
  } catch {
    throw new ToolFailed({ cause, message: `The stored object for ${what} was altered and cannot be decrypted.` });
  }
  if (sha256(bytes) !== reference.sha256)
    throw new ToolFailed({
      cause,
      message: `The stored object for ${what} was altered and does not match its checksum.`,
    });
  return bytes;
}

/** An unavailable bucket is reported as `init-failed`, not as an altered object, so that the line can be retried. */
const readObject = (name: string, { object, sleep }: JobRuntime, what: string): Promise<string | undefined> =>
  retry(() => object(name), { attempts: 3, pause: (attempt) => sleep(1000 * attempt) }).catch(() => {
    throw new ToolFailed({ cause: 'init-failed', message: `Cannot read ${what} from the bucket. Nothing was run.` });
  });
