import { listCacheKey } from '../../engine/inspect/unmanaged.ts';
import { orderPromotions } from '../../engine/redeploy/promotions.ts';
import { withRedeploys } from '../../engine/redeploy/with-redeploys.ts';
import { inRollbackOrder } from '../../engine/rollback/order.ts';
import { stateInSecrets } from '../../engine/values/state-database.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { DriftPolicy, Policy } from '../../model/config/policy.ts';
import { needsBeforeApply } from '../../model/kinds/former-needs.ts';
import { type HeldLease, type LedgerLine, writtenEnvironments } from '../../model/ledger/entry.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import {
  appliesPlan,
  hasPurpose,
  isScan,
  purposeIf,
  type RunKind,
  rollbackOf,
} from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import {
  environmentsOf,
  isDashboardRun,
  needsForecast,
  type Run,
  type RunScan,
  runScope,
} from '../../model/run/run.ts';
import type { RunUpdate } from '../../model/run/run-change.ts';
import { ignoreRulesForLine } from '../../model/scan/ignored.ts';
import { referencesIn, splitReference } from '../../plan/references.ts';
import { mainScope } from '../../plan/scope.ts';
import { deferralReason } from '../../policy/after-merge.ts';
import { deferredForHosts } from '../../policy/authorize/merged-plan.ts';
import { notifySettings } from '../../policy/notify.ts';
import { environmentPolicy, hasDashboard, isProtected } from '../../policy/policy.ts';
import { count } from '../../render/text/labels.ts';
import { recordOpenRun } from '../../reporting/dashboard/record-run.ts';
import { deploymentSetting, showDeploymentStart } from '../../reporting/publish/github/run-deployment.ts';
import { retryNotifications } from '../../reporting/publish/notifications/notification.ts';
import { contextOf, isStack, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { createLedgerLine, readLedger, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { enterPhase } from '../../store/runs/lines/enter-phase.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { closeEarly, hasWritten } from '../finish/close-early.ts';
import { rehearsalAccounts } from '../kinds/command/prepare-rehearsals.ts';
import { policySecretsFor, throughKinds } from '../kinds/controller-kinds.ts';
import { resolveAccounts } from '../plan/accounts.ts';
import { keepDefaultNames } from '../plan/default-names.ts';
import type { LoadedPlan } from '../plan/load-plan.ts';
import { pastSpecOf, withPlannedRollback } from '../plan/past-lines.ts';
import { protectedByPolicy } from '../plan/protected-by-policy.ts';
import { coverageOf, promotionWarnings, secretInSelection } from '../plan/select-lines.ts';
import { carryFailures } from './carry-failures.ts';
import { describeRelease } from './describe-release.ts';
import { deferredForKeys } from './keyless-lines.ts';
import { findMissingSecrets, reportMissingSecrets, withMissingSecrets } from './missing-secrets.ts';
import { withVerification } from './order-verification.ts';
import { deferredForSecrets, withInexactInputs } from './own-secrets.ts';
import { withPreflight } from './preflight.ts';
import { withRunSource } from './run-source.ts';
import { signingRoles } from './signing-roles.ts';
import {
  type CredentialUser,
  credentialVariables,
  storeOwnSecrets,
  storeReadCredentials,
  storeRunSecrets,
  storeScanSecrets,
} from './store-secrets.ts';

/** What the workflow has found out, to be saved with the lines. */
interface Preparation extends Pick<RunUpdate, 'settings' | 'approval' | 'scan'> {
  readonly kind: RunKind;
  readonly warnings: readonly Problem[];
  readonly approved?: ReadonlyMap<string, readonly Effect[]>;
}

/**
 * Resolves secrets and accounts, builds the line specs, and enters `applying` (with `lease`) or `planning` (without). Returns false if a
 * preflight check ended the run, or if time ran out and another step continues.
 */
export async function prepareLines(
  ports: Ports,
  run: Run,
  loaded: LoadedPlan,
  { approved, warnings, ...update }: Preparation,
  lease?: HeldLease,
): Promise<boolean> {
  const ledger = lease ? await readLedger(ports.table, runScope(run)) : [];
  // Another environment's job may run a verification, which must not take that job's credentials (P15).
  const unread = new Set(hasPurpose(run, 'verification') ? loaded.leftOut?.map(({ id }) => id) : []);
  const entries = ledger.flatMap(({ line, entries }) => (unread.has(line) ? [] : entries));
  const deferred = new Map([
    ...(await deferredForKeys(ports, run, loaded)),
    ...deferredLines(ports, run, loaded),
    ...deferredForHosts(ports, run, loaded),
  ]);
  const allowed = loaded.lines.filter(({ id }) => !deferred.has(id));
  const others = lease ? entries : rehearsalAccounts({ ports, run, loaded });
  const tools = policySecretsFor(ports, loaded.policy, run, allowed);
  const isOwnReview = ports.keyless && !traitsOf(run).hasReadOnlyAccess;
  const own = isOwnReview ? await storeOwnSecrets(ports, run, allowed, others, loaded.policy, tools) : undefined;
  const secrets = own?.set ?? (await secretsFor(ports, run, allowed, loaded.policy, others, tools));
  for (const [id, why] of own ? deferredForSecrets(ports, run, allowed, loaded.policy, own) : []) deferred.set(id, why);
  const inspected = allowed.filter(({ id }) => !deferred.has(id));
  const leak = secretInSelection(ports, run) ?? stateInSecrets(ports, run, secrets);
  if (leak) {
    await closeEarly(ports, run, 'failed', leak);
    return false;
  }
  const accounts = await resolveAccounts(ports, run, inspected, secrets);
  // A one-time output is also stored for a line that is left out.
  const declared = [...loaded.lines, ...(loaded.leftOut ?? [])];
  const references = declared.flatMap(({ needs, params }) => (needs.length > 0 ? referencesIn(params) : []));
  const referenced = Map.groupBy(references, ({ line }) => line);
  const exported = new Set(purposeIf(run, 'exec')?.request.variables.map(({ from }) => splitReference(from).line));
  const places = new Set<string>();
  const named = await keepDefaultNames(ports, run, loaded.lines, lease && ledger);
  const lines = named.map((line, order): PhaseLine => {
    const why = deferred.get(line.id);
    const shows = shownPaths(environmentPolicy(loaded.policy, run.environment).drift, line);
    const ignores = ignoreRulesForLine(line.id, environmentPolicy(loaded.policy, run.environment).drift.ignore);
    const spec = {
      ...specOf(ports, run, line, order, accounts.get(line.id)),
      ...pastSpecOf(ports, run, loaded, line),
      ...(referenced
        .get(line.id)
        ?.some(({ output }) => declaredOutputs(opOf(ports, line), line.params)[output]?.once) && {
        givesOnce: true as const,
      }),
      ...(exported.has(line.id) && { exported: true as const }),
      ...(why === undefined ? {} : { deferred: why }),
      ...(ignores.length > 0 ? { ignores } : {}),
      ...(shows.length > 0 ? { shows } : {}),
    };
    const place = why === undefined ? listCacheKey(opOf(ports, line), spec) : undefined;
    const lists = place !== undefined && places.size < places.add(place).size;
    return {
      spec: { ...spec, ...(lists ? { lists } : {}), ...(approved ? { approved: approved.get(line.id) ?? [] } : {}) },
      after: line.needs,
    };
  });
  const preflighted = await withPreflight(ports, run, orderPromotions(ports, run, lines), loaded, secrets);
  const goesBack = lease !== undefined && traitsOf(run).appliesReleased;
  const checked = goesBack ? await withPlannedRollback(ports, run, preflighted) : preflighted;
  const refusal = checked.find(({ spec }) => spec.refusal)?.spec.refusal;
  // A dashboard request is for one set of changes, so it is applied whole or not at all.
  const continues = loaded.onFailure &&
    appliesPlan(update.kind) &&
    !isDashboardRun(run) && { onFailure: loaded.onFailure };
  if (refusal && lease && run.round === 1 && !continues) {
    await closeEarly(ports, run, 'failed', refusal);
    return false;
  }
  const settings = { ...run.settings, ...update.settings };
  const context = {
    ports,
    run,
    loaded,
    predecessor: update.settings?.predecessor,
    mayAsk: !lease && (settings.gated ?? settings.reviewsOnce ?? false),
    forecasts: !lease && needsForecast({ ...run, settings }),
  };
  const withBuilds = lease ? withRedeploys(ports, run, checked) : checked;
  const configured = await throughKinds(withBuilds, (kind, given) => kind.configure(context, given));
  const marked = own ? configured.map((line) => withInexactInputs(ports, run, line, loaded.policy, own)) : configured;
  const {
    lines: sourced,
    archive,
    ...sources
  } = await withRunSource(context, marked, lease ? 'apply' : 'plan', update.settings);
  const all = await throughKinds(sourced, (kind, given) => kind.checkHistory(context, given, archive));
  const rollback = loaded.rollback && { rollback: loaded.rollback };
  const coverage = await coverageOf(ports, run, loaded);
  const verified = withVerification(run, all);
  const isChecked = appliesPlan(update.kind) || (hasPurpose(run, 'plan') && !isOwnReview);
  const missing = isChecked ? findMissingSecrets(ports, run, verified, loaded.policy, secrets) : [];
  // A run that has written may still succeed: a later round, in another shell or job, can have what this one lacks.
  const mayStop = lease && !continues && missing.length > 0 && (run.round === 1 || !(await hasWritten(ports, run)));
  const fatal = mayStop ? missing.filter(({ mayArrive }) => !mayArrive) : [];
  const { warning, stopping } = reportMissingSecrets(ports, run, missing, fatal);
  const change: RunUpdate = {
    ...update,
    settings: {
      ...update.settings,
      ...sources,
      ...rollback,
      ...continues,
      ...coverage,
      ...((appliesPlan(update.kind) || rollbackOf(run)) && (await describeRelease(ports, run))),
      ...definedFields({ added: loaded.past?.added && ports.redactor.maskJson(loaded.past.added) }),
      ...protectedByPolicy(loaded.policy),
      ...(loaded.policy.plans.length > 1 && { amongPlans: true }),
      ...(lease && deploymentSetting(ports, run, loaded.policy, lease.fence)),
      ...notifySettings(loaded.policy, run.environment),
      ...signingRoles(loaded.policy, run, [...inspected, ...entries]),
    },
    scan: { ...update.scan, ...dashboardFlag(ports, run, loaded.policy), ...scannedFlag(run, loaded.policy) },
    progress: {
      warnings: [
        ...warningsFor(run, warnings),
        ...promotionWarnings(ports, run, loaded),
        ...shortSecretWarnings(ports),
        ...(warning ? [warning] : []),
      ],
      ...definedFields({ stopping }),
    },
    plan: { ...run.plan, hash: loaded.hash, ...(loaded.recipes !== undefined && { recipes: loaded.recipes }) },
  };
  const phase = lease ? 'applying' : 'planning';
  const ledgers = lease ? { alsoPut: ledgerLineWriter(ports, run, lease, ledger, loaded, all) } : {};
  const ordered = goesBack && hasPurpose(run, 'rollback') ? inRollbackOrder(ports, run, all) : verified;
  const carried = continues ? await carryFailures(ports, run, phase, ordered) : withMissingSecrets(ordered, fatal);
  const entered = await enterPhase(ports, run, { phase, lines: carried, change, fence: lease?.fence ?? 0, ...ledgers });
  if (entered) await recordOpenRun(ports, entered);
  if (entered && lease) await showDeploymentStart(ports, entered);
  if (entered) await retryNotifications(ports, entered);
  if (entered)
    await logEvent(ports, entered, entered.progress.tookOver ? 'took over' : 'prepared', {
      detail: count(lines.length, 'line'),
    });
  return entered !== undefined;
}

/** Only runs of the default branch appear on the dashboard. */
const dashboardFlag = ({ codeHost }: Pick<Ports, 'codeHost'>, run: Run, policy: Policy): RunScan =>
  run.scope === mainScope && codeHost.issues !== undefined && hasDashboard(policy) ? { onDashboard: true } : {};

function secretsFor(
  ports: Ports,
  run: Run,
  lines: readonly ActiveLine[],
  policy: Policy,
  others: readonly CredentialUser[],
  tools: readonly string[],
): Promise<SecretSet> {
  if (traitsOf(run).hasReadOnlyAccess) return storeReadCredentials(ports, run, lines, policy, tools);
  return isScan(run.request.intent)
    ? storeScanSecrets(ports, run, lines, policy, tools)
    : storeRunSecrets(ports, run, lines, others, tools);
}

/** Runs in a scanned scope update the scan results themselves, which saves a scan. */
const scannedFlag = (run: Run, policy: Policy): RunScan =>
  run.scope === mainScope && environmentPolicy(policy, run.environment).drift.enabled ? { watched: true } : {};

/** The lines that a merge preview skips, with reasons. */
function deferredLines(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  { policy, lines }: LoadedPlan,
): ReadonlyMap<string, string> {
  if (!traitsOf(run).hasReadOnlyAccess) return new Map();
  return new Map(
    lines.flatMap((line): [string, string][] => {
      const why = deferralReason(
        policy,
        run.environment,
        line,
        credentialVariables(ports, [line]),
        isStack(ports, line),
      );
      return why === undefined ? [] : [[line.id, why]];
    }),
  );
}

const shortSecretWarnings = (ports: Pick<Ports, 'redactor'>): Problem[] =>
  ports.redactor.shortNames().map((name) => ({
    code: 'SECRET_SHORT',
    message: `${name} is shorter than four characters: it cannot be masked.`,
  }));

/**
 * Creates or updates each line's ledger item before the line starts, so fencing covers it (P4). `wrote` keeps the environments that the line
 * targeted earlier, so removing those resources still requires approval.
 */
function ledgerLineWriter(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  { policy, lines, leftOut = [] }: LoadedPlan,
  queued: readonly PhaseLine[],
): (spec: LineSpec) => Promise<void> {
  const known = new Map(ledger.map((line) => [line.line, line]));
  const declared = new Set([...lines, ...leftOut].map(({ id }) => id));
  const ofPlan = new Map(queued.map(({ spec }) => [spec.id, spec.needs]));
  const needsOf = needsBeforeApply(ledger, ofPlan, (id) => declared.has(id));
  return async ({ id, adapter, op, needs: planned, writes, redeploy, rollback }) => {
    if (redeploy || rollback?.planned?.stays) return;
    const scope = runScope(run);
    const found = known.get(id);
    const needs = needsOf.get(id) ?? planned;
    const written = writes === undefined ? {} : { writes };
    const wrote =
      found && found.entries.length > 0
        ? writtenEnvironments(found).filter((environment) => environment !== writes)
        : [];
    const guarded = environmentsOf(run, { ...written, wrote }).some((environment) => isProtected(policy, environment));
    const facts = { adapter, op, needs, ...written, ...(wrote.length > 0 || found?.wrote ? { wrote } : {}) };
    const all = { ...facts, ...(guarded || found?.protected ? { protected: guarded } : {}) };
    if (!found) return createLedgerLine(ports, scope, lease, run.id, { line: id, ...all });
    const before = [found.needs, found.writes, found.wrote ?? [], found.protected === true];
    const same = JSON.stringify(before) === JSON.stringify([needs, writes ?? found.writes, wrote, guarded]);
    if (!same) await saveLedgerLine(ports, scope, lease, run.id, found, all);
  };
}

function specOf(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  line: ActiveLine,
  order: number,
  account: Readonly<Record<string, string>> | undefined,
): LineSpec {
  const { id, adapter, op, params, provider, needs, recipe, fieldParams, defaultName } = line;
  const writes = opOf(ports, line).writesEnvironment(params, provider, contextOf(run));
  return {
    kind: 'inline',
    id,
    order,
    adapter,
    op,
    params,
    provider: provider as LineSpec['provider'],
    needs,
    dependants: [],
    ...(recipe && { recipe }),
    ...(line.override && { override: line.override }),
    ...(defaultName && { defaultName }),
    ...(fieldParams && { fieldParams }),
    ...definedFields({ account, writes }),
  };
}

/** Returns the paths from this op's `drift.show` entries (`<adapter>.<op>#<path>`). */
function shownPaths(
  { show = [] }: Pick<DriftPolicy, 'show'>,
  { adapter, op }: { readonly adapter: string; readonly op: string },
): string[] {
  const type = `${adapter}.${op}#`;
  return show.filter((one) => one.startsWith(type)).map((one) => one.slice(type.length));
}

/** A rollback has an earlier commit's plan file, which nobody can edit, and runs no migration. */
const warningsFor = (run: Run, warnings: readonly Problem[]): readonly Problem[] =>
  rollbackOf(run) ? warnings.filter(({ code }) => code !== 'MIGRATION_UNORDERED') : warnings;
