import type { Reader } from '../../../../shared/advice/reader.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { confirmStep, findStep } from '../../../../shared/intake/requests/confirm-line.ts';
import { startLineCommand } from '../../../../shared/intake/requests/record-line-command.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { type ActiveLine, defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { scopeOfPlan } from '../../../../shared/model/run/advice/run-steps.ts';
import { purposeOfCommand } from '../../../../shared/model/run/purpose/command-purpose.ts';
import type { PlanSource, RunOptions } from '../../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { assertEnvironmentDeclared } from '../../../../shared/plan/activate.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { publicReport } from '../../../../shared/render/text/public-report.ts';
import { parseReference } from '../../../../shared/secrets/reference.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { hasHead } from '../../../../shared/store/ledger/head.ts';
import { assertNotMoved } from '../../../../shared/store/moves/move-mark.ts';
import { assertLineExists, overrideForLineCommand } from '../../../../shared/store/overrides/line-command.ts';
import { createRun, type NewRun } from '../../../../shared/store/runs/create-run.ts';
import { startScan } from '../../../../shared/store/scans/start-scan.ts';
import { readFindings } from '../../../../shared/store/scans/store-findings.ts';
import { isoNow } from '../../../../shared/time/timestamps.ts';
import { throwIfInterrupted } from '../../../queries/interrupted.ts';
import type { Store } from '../../../queries/reader.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { ciFacts, inCi } from '../../checkout/git/ci-variables.ts';
import { worktreesOf } from '../../checkout/git/worktrees.ts';
import { configuredInstallation } from '../../checkout/project/configured-installation.ts';
import { ignoredFileWarnings, noteIgnoredFiles, runsFiles } from '../../checkout/project/ignored-files.ts';
import { activeLines, declaredEnvironments, type PlanFile, readPlanFile } from '../../checkout/project/plan-file.ts';
import { selectForJob } from '../../checkout/pull-requests/job-checkout.ts';
import { type Checkout, locateScope, type Release, releaseContext, resolveRelease } from '../../checkout/release.ts';
import { type Context, noteFor } from '../../model/context.ts';
import { type Selector, type Target, worksFromLedger } from '../../model/input.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { awaitOutcome, type RunOutcome } from '../../runs/outcome.ts';
import { finishSuperseded, followRun, isSamePlace, leaseTimeout, type PollOptions } from '../../runs/poll-run.ts';
import { localEventPollMs } from '../../runs/wait-for-events.ts';
import { needsCommit, type ScanOutcome, type ScanRequest, type StartRequest } from '../backend.ts';
import { planSourceNotes, supersededNotes } from './approval-notes.ts';
import { placeOfReview, placeOfRun } from './branch-plan.ts';
import { refreshBlockedRemovals } from './current-plans.ts';
import { inheritedRefusal } from './identity/inherited-previews.ts';
import { chooseBusyPolicy, resumeInterruptedRuns } from './interrupted-runs.ts';
import { applyMakingWay, type OtherRuns, watchOtherRuns } from './make-way.ts';
import { accessOf, checkRole, sharedRoleWarnings } from './postgres/role.ts';
import type { Takeover } from './postgres/take-over.ts';
import {
  findKnownPlans,
  holderOf,
  type KnownPlans,
  planOptions,
  plansWithState,
  selectPlan,
  storePlanFile,
  storePlans,
} from './select-plan.ts';
import type { StorageOptions } from './state/local-storage.ts';
import { stateWarnings, withWarnings } from './state-warnings.ts';
import { type LocalStorage, localPollMs } from './storage.ts';
import { startSpareProcess } from './workers/job-program.ts';
import { runnerHost } from './workers/runner-host.ts';
import { actingUser, attribution, localUser, runAuthor } from './writer.ts';

interface LocalContext extends Context {
  readonly storage: LocalStorage;
  readonly target: Target & Pick<StorageOptions, 'stored'>;
}

/** Runs the plan file in the working tree. Validates the input first, so that a mistake creates no state. */
export async function startLocalRun(request: StartRequest, context: LocalContext): Promise<RunOutcome> {
  const { intent, lineCommand } = request;
  const { cwd, environment, reporter, target } = context;
  const file = worksFromLedger(intent) ? undefined : readPlanFile(cwd, request.plan);
  const ofJob =
    needsCommit(request) && inCi(environment) ? await selectForJob(request, context, runnerHost(cwd, context)) : {};
  const checkout = await resolveRelease({ ...request, ...ofJob }, environment, cwd);
  const lines = file ? activate(file, checkout, context) : [];
  const lineIds = lines.map(({ id }) => id);
  if (lineCommand) assertLineExists(lineCommand.line, lineIds);
  if (lineCommand) overrideForLineCommand(lineCommand, localUser(), isoNow(systemClock));
  // An old pipeline's checkout shows the default branch and its policy as they were.
  if (inCi(environment)) await fetchMissing(checkout, reporter.note, intent === 'plan' ? 'if-missing' : 'refresh');

  const ignored = file ? ignoredFileWarnings(cwd, file.path, lines) : [];
  // The report has them too, but comes after the writes.
  if (!context.readOnly) for (const { code, message } of ignored) reporter.note(`${code}: ${message}`);

  const project = { cwd, stateDir: target.stateDir };
  const isReview = target.stored?.copy !== undefined;
  // Anyone who reads the repository reads a pull request's job, and its code gets only what the policy names.
  const isPublic = isReview && inCi(environment);
  const endSpare = lines.some(runsFiles) ? startSpareProcess(environment) : undefined;
  return withResumedState(
    { ...checkout, intent, ...leaseTimeout(request) },
    context,
    async (sessions, polling, otherRuns) => {
      const { store } = sessions.current();
      const { release, known, fromBranch } = isReview
        ? await placeOfReview(store, checkout, project)
        : await placeOfRun(store, request, checkout, project);
      const selected = selectPlan({ ...known, fromSubfolder: request.fromSubfolder === true }, request.plan);
      const holder = holderOf(known, selected);
      const plan = intent === 'recover' ? { ...selected, name: holder } : selected;
      const scope = locateScope(release, plan.name).key;
      const held = locateScope(release, holder).key;
      const declared = file ? undefined : declaredEnvironments(cwd, plan.path).declared;
      // A scope that has state stays valid after its environment is removed from the plan file.
      if (declared && !(await hasHead(store.table, held)))
        assertEnvironmentDeclared({ environments: declared }, release.environment);
      const neverWaits = intent === 'plan' || intent === 'recover';
      const busy = neverWaits ? 'fail' : request.wait ? 'wait' : await chooseBusyPolicy(sessions, scope, reporter.note);
      const bypassed = target.local ? await configuredInstallation(release.folder) : undefined;
      const { moveTo, ...plans } = await planOptions(store, known, plan, request);
      const { reconcile, recreate } = request.options;
      const options: RunOptions = {
        reconcile,
        ...plans,
        ...runAuthor(sessions, context),
        ...worktreeOption(release, target),
        ...(ignored.length > 0 && { warnings: ignored }),
        busy,
        ...definedFields({ recreate, beside: bypassed }),
      };
      const where = { repository: release.repository.id, scope: held, environment };
      const warnings = await stateWarnings(store, { ...target, command: intent }, where);
      warnings.push(...(await sharedRoleWarnings(sessions.current(), release)));
      const pending = await listPendingApprovals(store, release.repository.id);
      const run: NewRun = {
        ...(await runSource(store, release, plan, file)),
        purpose: purposeOfCommand(
          intent,
          {
            ...request.options,
            ...definedFields(isPublic ? { hostBranch: fromBranch } : { checkoutBranch: fromBranch }),
          },
          moveTo,
        ),
        options,
      };
      const limited = { ...polling, ...leaseTimeout(request) };
      if (intent === 'apply' && sessions.current().runner) {
        const { runUpstreamCheck } = await import('./soak/upstream-check.ts');
        warnings.push(...(await runUpstreamCheck({ sessions, polling: limited, note: reporter.note }, run, context)));
      }
      async function start(): Promise<Run> {
        const { store } = sessions.current();
        const key = store.ids.fresh();
        throwIfInterrupted(polling.signal);
        const origin = { by: actingUser(sessions, context), start: key, at: isoNow(store.clock) };
        const id = await (lineCommand
          ? startLineCommand({ ...store, redactor: context.redactor }, run, lineCommand, origin)
          : createRun(store, key, run));
        return followRun(sessions, id, limited);
      }

      // A second run must not recreate a resource again, or repeat a user's instruction for a line.
      const isPlainApply = run.purpose.name === 'apply' && !lineCommand && !recreate;
      const makesWay = isPlainApply && release.pullRequest !== undefined && sessions.current().runner;
      const removals: RunReport[] = [];
      const paused = await (makesWay
        ? applyMakingWay(
            {
              sessions,
              release,
              polling: limited,
              context,
              newHost: target.stored?.newHost,
              onRemoval: (one) => removals.push(one),
            },
            start,
          )
        : start());
      const { id } = paused;
      const outcome = await awaitOutcome(sessions, paused, polling, request, { providerPollMs: localEventPollMs });
      const sourceNotes = await planSourceNotes(outcome.report, release, file, cwd);
      const notes = [...(await supersededNotes(sessions.current().store, id, pending)), ...sourceNotes];
      const { runner } = sessions.current();
      const earlier = pending.filter(({ run }) => !runner || isSamePlace(run, release)).map(({ run }) => run.id);
      if (!context.readOnly) await finishSuperseded(sessions, earlier, polling);
      if (intent === 'destroy' && !request.planGiven && request.plan === defaultPlanPath)
        notes.push(...otherPlanNotes(known, plan, release, context.reader));
      for (const text of notes) reporter.note(text);
      const report = withWarnings(outcome.report, [...warnings, ...(await otherRuns(id))]);
      return { ...outcome, removals, report: isPublic ? publicReport(report) : report };
    },
  ).finally(endSpare);
}

/** Worktrees share a state folder, and so the workers of whichever command holds it. */
const worktreeOption = ({ folder }: Checkout, { stored }: LocalContext['target']): Pick<RunOptions, 'worktree'> =>
  !stored && worktreesOf(folder).length > 1 ? { worktree: folder } : {};

/** A destroy without `--plan` covers only the default plan. */
function otherPlanNotes(known: KnownPlans, own: PlanSource, release: Release, reader: Reader): string[] {
  return plansWithState(known)
    .filter(({ name, lines }) => name !== own.name && lines.length > 0)
    .map(({ name, plan }) =>
      say(reader, `Plan ${name} keeps its resources.`, {
        verb: 'destroy',
        scope: scopeOfPlan(release, plan),
        to: 'delete them too',
      }),
    );
}

export async function startLocalScan(request: ScanRequest, context: LocalContext): Promise<ScanOutcome> {
  const file = readPlanFile(context.cwd, request.plan);
  const release = await resolveRelease(request, context.environment, context.cwd);
  request.checkLines(activate(file, release, context));
  noteIgnoredFiles(file.path, release, context);
  if (inCi(context.environment)) await fetchMissing(release, context.reporter.note);
  return withResumedState({ ...release, intent: 'drift' }, context, async (sessions, polling) => {
    const { store } = sessions.current();
    const slot = store.ids.fresh();
    const known = await findKnownPlans(store, release, { cwd: context.cwd, stateDir: context.target.stateDir });
    const plan = selectPlan(known, request.plan);
    const scan = { by: 'person', slot, ...(request.line === undefined ? {} : { lines: [request.line] }) } as const;
    const options = {
      ...(await storePlans(store, known, [plan])),
      ...worktreeOption(release, context.target),
    };
    const source = await runSource(store, release, { ...plan, name: holderOf(known, plan) }, file);
    const id = await startScan(store, { ...source, scan, options });
    const run = await followRun(sessions, id, polling);
    return { run, findings: await readFindings(sessions.current().store, run) };
  });
}

/** Records a manual step as done and resumes its run. @throws LockkeeperError USAGE if no run has asked for that step. */
export async function confirmManualStep(selector: Selector, line: string, context: LocalContext): Promise<RunOutcome> {
  const release = await resolveRelease(selector, context.environment, context.cwd);
  if (inCi(context.environment)) await fetchMissing(release, context.reporter.note, 'refresh');
  return withResumedState({ ...release, intent: 'apply' }, context, async (sessions, polling) => {
    const { store } = sessions.current();
    const known = await findKnownPlans(store, release, { cwd: context.cwd, stateDir: context.target.stateDir });
    const scope = locateScope(release, holderOf(known, selectPlan(known, selector.plan))).key;
    const step = await findStep(store, scope, line);
    if ('done' in step) {
      const how = step.done.how === 'confirmed' ? `confirmed by ${step.done.by ?? 'a user'}` : 'verified';
      context.reporter.note(`Line ${line} was already ${how} at ${formatUtc(step.done.at)}. Nothing to confirm.`);
    } else await confirmStep(store, scope, step, attribution(store, actingUser(sessions, context)));
    const run = await followRun(sessions, 'done' in step ? step.run : step.run.id, polling);
    return { report: await loadRunReport(sessions.current().store, run) };
  });
}

/** Opens the storage and finishes interrupted runs before calling `use`, unless the command only reads. */
function withResumedState<T>(
  next: Checkout & Takeover & Pick<PollOptions, 'leaseSeconds'>,
  { storage, reporter, reader, signal, readOnly, cwd, target, environment, isTyped }: LocalContext,
  use: (sessions: RecoverableSession, polling: PollOptions, otherRuns: OtherRuns) => Promise<T>,
): Promise<T> {
  return storage.write(next.folder, async (sessions) => {
    const polling = { progress: reporter.progress, signal, everyMs: localPollMs };
    throwIfInterrupted(signal);
    await assertNotMoved(sessions.current().store.table, next.repository.id);
    const limited = {
      ...polling,
      ...(sessions.current().runner && definedFields({ leaseSeconds: next.leaseSeconds })),
    };
    await checkRole(sessions.current().store, next, accessOf(next.intent));
    // A pull request's own job, as at its close, means the preview of that pull request.
    const isOwnJob = !isTyped && typeof ciFacts(environment).pullRequest === 'number';
    if (accessOf(next.intent) === 'write' || isOwnJob) {
      const place = { repository: next.repository.id, environment: next.environment, scope: next.scope };
      const access = readOnly ? 'read' : 'write';
      const refusal = await inheritedRefusal(sessions.current().store, target.stored?.newHost, place, access);
      if (refusal) throw refusal;
    }
    if (readOnly) return use(sessions, polling, async () => []);
    const otherRuns = await watchOtherRuns(sessions, next);
    await refreshBlockedRemovals(sessions, next, { cwd, stateDir: target.stateDir }, next);
    await resumeInterruptedRuns(sessions, limited, noteFor({ reader, reporter }), undefined, next);
    return use(sessions, polling, otherRuns);
  });
}

/** Returns the release's lines, and registers their `env://` secrets for masking. */
function activate(file: PlanFile, release: Release, { redactor, environment }: Context): readonly ActiveLine[] {
  const lines = activeLines(file, releaseContext(release));
  for (const reference of lines.flatMap((line) => line.secrets).map(parseReference))
    if (reference?.scheme === 'env') redactor.register(environment[reference.name] ?? '', reference.name);
  return lines;
}

/** Stores the plan file, and returns the fields of a new run that say what to run and where. */
async function runSource(
  store: Store,
  { repository, environment, scope, branch, sha, pullRequest }: Release,
  source: PlanSource,
  file: PlanFile | undefined,
) {
  const plan = file ? { ...source, object: await storePlanFile(store, file.bytes) } : source;
  return { repository, plan, environment, scope, commit: sha, branch, ...definedFields({ pullRequest }) };
}
