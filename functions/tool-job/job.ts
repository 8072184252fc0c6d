import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { besideApproved, besideOwn } from '../../shared/stacks/compare-changes.ts';
import { openObject, sha256Of } from '../../shared/stacks/sealed-object.ts';
import type { SealedObject, StackPlan, ToolFailure, ToolOutcome, ToolWarning, ToolWork } from '../../shared/stacks/tool-work.ts';
import { checkFetchedModules, checkOut, withGapNamed } from './checkout/check-out.ts';
import type { SourceTree } from './checkout/tree.ts';
import { publicDiagnostic } from './diagnostic-places.ts';
import type { Applied, PlanToApply, ToolDriver, Workplace } from './driver.ts';
import { driverOf } from './drivers.ts';
import { installTool } from './install/install.ts';
import { versionsToInstall, versionWarning } from './install/versions.ts';
import type { PrivateFolder } from './private-folder.ts';
import { toolRuns } from './run-tool.ts';
import { pathInSource } from './source.ts';
import { ToolFailed } from './tool-failed.ts';
import { openWords, type Words } from './words.ts';

export interface JobSurroundings {
  readonly folder: PrivateFolder;
  /** Reads an encrypted object from the bucket. Returns undefined if it does not exist. */
  readonly object: (name: string) => Promise<string | undefined>;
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
  readonly runs?: typeof toolRuns;
}

/** Runs the work and returns its outcome. Never throws, and always removes the job's folder. */
export async function doWork(work: ToolWork, surroundings: JobSurroundings): Promise<ToolOutcome> {
  const words = openWords(work);
  const warnings: ToolWarning[] = [];
  const warned = (): Pick<ToolOutcome, 'warnings'> => (warnings.length === 0 ? {} : { warnings });
  try {
    const done = await inWorkplace(work, surroundings, words, (warning) => warnings.push(warning));
    return { format: 1, words: words.told(), ...warned(), ...done };
  } catch (error) {
    const failed =
      error instanceof ToolFailed
        ? error
        : new ToolFailed({ cause: causeOf(work), message: 'The tool job failed unexpectedly. See the tool output for details.' });
    if (!(error instanceof ToolFailed)) words.say(error instanceof Error ? (error.stack ?? error.message) : 'A value that is not an Error was thrown.');
    const diagnostics = failed.failure.diagnostics.map((one) => publicDiagnostic(one, work.root.path, words));
    return { format: 1, words: words.told(), ...warned(), ...withoutSecrets(work, failed.failure), diagnostics };
  } finally {
    surroundings.folder.remove();
  }
}

/** Masks secrets in resource addresses, which are stored in the ledger. */
function withoutSecrets(work: ToolWork, { done, notDone, ...failure }: ToolFailure): ToolFailure {
  const { mask } = openWords(work);
  return { ...failure, ...(done ? { done: done.map(mask) } : {}), ...(notDone ? { notDone: notDone.map(mask) } : {}) };
}

const causeOf = (work: ToolWork): 'plan-failed' | 'apply-failed' => (work.do === 'plan' ? 'plan-failed' : 'apply-failed');

type Done = { readonly did: 'planned'; readonly plan: StackPlan } | ({ readonly did: 'applied'; readonly plan?: StackPlan } & Applied);

async function inWorkplace(work: ToolWork, surroundings: JobSurroundings, words: Words, warn: Workplace['warn']): Promise<Done> {
  const { folder, began, ending, graceMs, sleep, fetchesTool, runs = toolRuns } = surroundings;
  const [source, home, tmp, own] = ['source', 'home', 'tmp', 'own'].map((name) => join(folder.path, name)) as [string, string, string, string];
  for (const made of [home, tmp, own]) mkdirSync(made, { mode: 0o700 });
  // Verify the saved plan first, so that nothing runs if it was altered.
  const approved = work.do === 'apply' ? await approvedPlan(work, surroundings, own) : undefined;
  const tree = checkOut(await opened(work.source, surroundings, 'source-unusable', "the commit's files"), source, work);
  const root = pathInSource(source, source, work.root.path, 'folder');
  const path = await programsOf(work, surroundings, tree, approved);
  const environment = { ...work.environment, PATH: path, HOME: home, TMPDIR: tmp };
  const run = runs({ cwd: root, environment, ending, graceMs, guard: folder.guard });
  const place: Workplace = { work, source, root, folder: own, machine: fetchesTool ? 'passing' : 'staying', began, words, warn, run, sleep };
  return drive(place, tree, approved).catch((error: unknown) => Promise.reject(withGapNamed(error, tree, words.told())));
}

async function drive(place: Workplace, tree: SourceTree, approved: PlanToApply | undefined): Promise<Done> {
  const { work, root, words, warn } = place;
  const driver = driverOf(place);
  const version = await driver.version();
  const mismatch = versionWarning(tree, work, version);
  if (mismatch !== undefined) warn({ code: 'TOOL_WARNING', message: mismatch });
  await driver.prepare(approved);
  checkFetchedModules(tree, root, work);
  if (approved !== undefined) return { did: 'applied', ...(await driver.apply(approved)) };
  const plan = await driver.plan(version);
  if (work.do === 'plan') return { did: 'planned', plan };
  refuseBeside(work, plan, words);
  refuseSecretAddresses(work, plan);
  return { did: 'applied', plan, ...(await appliedAtOnce(driver, plan)) };
}

/** The job's `PATH`. A commit chooses only the version of a tool, never where it comes from. */
async function programsOf(work: ToolWork, { folder, path, ending, fetchesTool }: JobSurroundings, tree: SourceTree, approved?: PlanToApply): Promise<string> {
  if (!fetchesTool) return path;
  const installed = new Set<string>();
  for (const [tool, version] of versionsToInstall(tree, work, approved?.file))
    installed.add(await installTool(tool, version, { folder: join(folder.path, 'tool'), ending }));
  return [...installed, path].join(':');
}

/** Without an approved plan file, a fresh plan may contain only approved changes and, if `only` is set, may delete only those resources. */
function refuseBeside({ approved, only }: ToolWork, plan: StackPlan, words: Words): void {
  const unseen = approved === undefined ? [] : besideApproved(approved.changes, plan.changes);
  const beside = [...unseen, ...(only === undefined ? [] : besideOwn(only, plan.changes, words.mask))];
  if (beside.length === 0) return;
  const diagnostics = beside.map((address) => ({ severity: 'error', kind: 'not-approved', address }) as const);
  throw new ToolFailed({
    cause: 'not-approved',
    message: 'The new plan contains unapproved changes. Nothing was applied.',
    diagnostics,
    planned: plan,
  });
}

/** Addresses are stored in plain text. When one job both plans and applies, no earlier step has checked them for secrets. */
function refuseSecretAddresses(work: ToolWork, { changes }: StackPlan): void {
  // Existing resources with such an address can still be destroyed.
  if (work.destroys) return;
  const { mask } = openWords(work);
  const carrying = changes.map(({ address }) => address).filter((address) => mask(address) !== address);
  if (carrying.length === 0) return;
  const diagnostics = carrying.map((address) => ({ severity: 'error', kind: 'secret-in-address', address: mask(address) }) as const);
  throw new ToolFailed({ cause: 'plan-failed', message: 'A resource address would contain a secret value. Nothing was applied.', diagnostics });
}

async function appliedAtOnce(driver: ToolDriver, plan: StackPlan): Promise<Applied> {
  try {
    return await driver.apply({ changes: plan.changes, ...(plan.state === undefined ? {} : { state: plan.state }) });
  } catch (error) {
    if (error instanceof ToolFailed) throw new ToolFailed({ ...error.failure, planned: plan });
    throw error;
  }
}

/** Verifies the saved plan against its approved hash and writes those exact bytes to a file for the tool. */
async function approvedPlan(work: ToolWork, surroundings: JobSurroundings, folder: string): Promise<PlanToApply> {
  const { approved } = work;
  if (approved?.plan === undefined) throw new ToolFailed({ cause: 'plan-altered', message: 'There is no saved plan to apply.' });
  const { plan, state, changes } = approved;
  const bytes = await opened(plan, surroundings, 'plan-altered', 'the saved plan');
  const file = join(folder, 'approved.plan');
  writeFileSync(file, bytes, { mode: 0o600 });
  return { file, changes, ...(state === undefined ? {} : { state }) };
}

async function opened(sealed: SealedObject, surroundings: JobSurroundings, cause: 'plan-altered' | 'source-unusable', what: string): Promise<Buffer> {
  const body = await bodyOf(sealed.object, surroundings, what);
  if (body === undefined) throw new ToolFailed({ cause, message: `The stored object for ${what} is missing.` });
  let bytes: Buffer;
  try {
    bytes = openObject(body, sealed);
  } catch {
    throw new ToolFailed({ cause, message: `The stored object for ${what} was altered and cannot be decrypted.` });
  }
  if (sha256Of(bytes) !== sealed.sha256) throw new ToolFailed({ cause, message: `The stored object for ${what} was altered and does not match its checksum.` });
  return bytes;
}

const tries = 3;

/** An unavailable bucket is reported as `init-failed`, not as an altered object, so that the line can be retried. */
async function bodyOf(name: string, { object, sleep }: JobSurroundings, what: string): Promise<string | undefined> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await object(name);
    } catch {
      if (attempt === tries) throw new ToolFailed({ cause: 'init-failed', message: `Cannot read ${what} from the bucket. Nothing was run.` });
      await sleep(1000 * attempt);
    }
  }
}
