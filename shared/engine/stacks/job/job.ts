import { advised } from '../../../errors/advice.ts';
import { hasOwnAdvice, LockkeeperError, type Problem, withAdvice } from '../../../errors/error.ts';
import { unwrapObjectKey } from '../../../iac/jobs/stored-object.ts';
import type { AdvanceJobPorts, ToolRequest } from '../../../iac/jobs/tool-job.ts';
import type { Permissions } from '../../../iac/kubernetes/blocking.ts';
import { masksFor } from '../../../iac/kubernetes/kubeconfig-masks.ts';
import { stackTool } from '../../../iac/stack-tools.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ClusterWork } from '../../../model/iac/cluster-work.ts';
import { limitUnderRole } from '../../../model/iac/role-time-limit.ts';
import { stackKey, type ToolWork } from '../../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../../model/kinds/stack.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../../model/ledger/identity.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import { stackOpOf } from '../../../model/op/line-kind.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import { hasPurpose, isScan } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { isCancelled, isDashboardRun, isRechecking, reconciles, runScope } from '../../../model/run/run.ts';
import type { ToolPurpose } from '../../../ports/tool-runner.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { readKnownEdits } from '../../../store/scans/known-edits.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { type Owner, ownedByOther } from '../../inspect/ownership/ownership-conflict.ts';
import type { RunSecrets } from '../../values/run-secrets.ts';
import { stackFingerprintKey } from '../changes/effects.ts';
import { buildGroup } from './build-group.ts';
import { deriveCacheKey } from './cache-key.ts';
import { clusterWork, keepingVolumes } from './cluster.ts';
import { ownershipAdvice } from './ownership-hint.ts';
import { accessOfRole } from './role-access.ts';
import { setupWork } from './setup.ts';

/** A stack from a plan line or ledger entry, with the policy settings for its tool. */
export interface ResolvedStack {
  readonly stack: StackLine;
  readonly identity: Identity;
  readonly given: StackSettings;
  /** The commit that provides the stack's source files. */
  readonly commit: string;
  /** Strings to mask in addition to the secret variables. */
  readonly masks: readonly string[];
  /** The policy's secrets as the saved plan had them. Masked like `masks`, but never recorded. */
  readonly plannedCredentials?: readonly string[];
  /** An earlier round of the run has applied the line's saved plan. */
  readonly isSavedApplied?: boolean;
  /** For a line in a cluster: what the run may overwrite. */
  readonly may?: Permissions;
  readonly recorded?: NonNullable<ClusterWork['recorded']>;
  readonly isAdopted?: boolean;
}

export type StackContext = Pick<InspectContext, 'ports' | 'run'> & { readonly secrets: RunSecrets };

/** The options that vary between jobs of one stack. */
export type StackCommand = Pick<
  ToolWork,
  | 'do'
  | 'destroys'
  | 'lock'
  | 'drift'
  | 'refresh'
  | 'approved'
  | 'only'
  | 'deletesStack'
  | 'outputs'
  | 'expects'
  | 'deletable'
  | 'asks'
  | 'lastSeen'
  | 'keepsDrift'
  | 'lastApply'
  | 'takesOver'
  | 'restores'
  | 'describesState'
  | 'assumes'
>;

/**
 * Scans and repairs plan to revert the drift that they find, so a scan shows what a repair will do. A tool that plans from its state also
 * needs to be told to read the live resources for a reconcile and a recheck. A recheck reverts nothing.
 */
export function driftOptions({
  run,
  op,
  line,
}: Pick<InspectContext, 'run' | 'op' | 'line'>): Pick<StackCommand, 'drift' | 'refresh'> {
  const usesState = stackOpOf(op)?.readsLive === false;
  if (isScan(run.kind) || isDashboardRun(run) || (usesState && reconciles(run, line.spec.id)))
    return { drift: true, refresh: true };
  return { drift: usesState && isRechecking(run) };
}

/** Tells a job which state it will probably find. */
export const lastSeenOf = (ledger: LedgerLine | undefined, identity: Identity): Pick<StackCommand, 'lastSeen'> =>
  definedFields({ lastSeen: stackEntryOf(ledger, identity)?.record.observed?.content });

/** A request for one tool job. `approved`: the job may make only approved changes. */
export interface StackRequest extends Omit<ToolRequest, 'result'> {
  /** The stack's identity hash. */
  readonly stack: string;
  readonly approved: boolean;
  /** The role's credentials set the time limit, so raising the policy's would not help. */
  readonly roleLimited: boolean;
  /** A job that ends without a result may be run again. */
  readonly repeatable?: boolean;
}

export const stackLabel = ({ tool, root }: StackLine): string => `${tool} ${root.name ?? stackKey(root)}`;

export const stackIdentity = (
  adapter: string,
  account: Readonly<Record<string, string>>,
  { root }: StackLine,
): Identity => ({
  adapter,
  account,
  key: stackKey(root),
});

export function stackOwnedByOther(
  op: Parameters<typeof ownedByOther>[0],
  stack: StackLine,
  { key }: Identity,
  owner: Owner,
  own: Owner,
): Problem {
  const problem = ownedByOther(op, { key, kind: 'update', label: stackLabel(stack), fields: [] }, owner, own);
  if (hasOwnAdvice(problem)) return problem;
  return withAdvice(
    problem,
    ...(stack.cluster ? [ownNameHint] : ownershipAdvice(owner, own, stackTool(stack.tool).stackParam)),
  );
}

const ownNameHint = 'Give this line its own namespace or name. For one per pull request, use `${ctx.slug}`.';

/** @throws LockkeeperError if this process cannot run infrastructure tools. */
export function requireToolPorts({
  tools,
  objects,
  ...ports
}: WorkerPorts): AdvanceJobPorts & Pick<WorkerPorts, 'roles'> {
  if (tools && objects) return { ...ports, tools, objects };
  throw new LockkeeperError({ code: 'INTERNAL', message: 'No runner for infrastructure tools is configured.' });
}

/** @throws LockkeeperError if the line was prepared by a version without stack support. */
export function stackSpecOf(spec: LineSpec): StackSettings {
  if (spec.kind === 'stack') return spec.settings;
  throw new LockkeeperError({ code: 'INTERNAL', message: `Line ${spec.id} was prepared without stack settings.` });
}

/** Reports that a commit's source files are unavailable to the tool. */
export function sourceProblem({ settings, request }: StackContext['run'], commit: string): Problem | undefined {
  const source = settings.sources?.[commit];
  if (source && !('problem' in source)) return undefined;
  const why = source === undefined ? 'they were not stored' : source.problem.message.replace(/\.$/, '');
  const message = `The files of commit ${commit.slice(0, 7)} are unavailable: ${why}.`;
  // A retired repository takes no push.
  if (source === undefined || source.problem.code === 'SOURCE_TOO_LARGE' || traitsOf({ request }).retires)
    return { code: 'SOURCE_UNUSABLE', message };
  const push = `git push origin ${commit}:refs/heads/restore-${commit.slice(0, 7)}`;
  return {
    code: 'SOURCE_UNUSABLE',
    message,
    ...advised({ verb: 'retry', when: 'If a clone still has the commit', first: `run \`${push}\` there` }),
  };
}

export const checkStackRunnable = (
  job: StackContext,
  { given, commit }: Pick<ResolvedStack, 'given' | 'commit'>,
): Problem | undefined =>
  (job.ports.simulated ? notSimulated : undefined) ?? missingSecret(job, given) ?? sourceProblem(job.run, commit);

const notSimulated = {
  code: 'STACK_NOT_SIMULATED',
  message: 'Stacks cannot be simulated: the tool would run against real state with fake secrets.',
} as const;

/** Reports the first secret in the tool's environment that could not be resolved. */
function missingSecret(
  { secrets: { references, failures } }: StackContext,
  { secrets }: StackSettings,
): Problem | undefined {
  const missing = Object.entries(secrets).find(([, address]) => references[address] === undefined);
  if (!missing) return undefined;
  const [name, address] = missing;
  return {
    code: 'SECRET_UNRESOLVED',
    message: `stacks.secrets.${name}: ${failures[address] ?? `${address} has no value`}.`,
  };
}

/** Builds a tool job request. `work` is evaluated when the job asks for its input. */
export function stackRequest(job: StackContext, resolved: ResolvedStack, command: StackCommand): StackRequest {
  const purpose = command.do === 'plan' ? 'plan' : 'apply';
  return {
    purpose,
    stack: identityHash(resolved.identity),
    ...timeLimitOf(resolved.given, purpose),
    machine: definedFields({ image: resolved.given.image, size: resolved.given.size }),
    group: buildGroup(resolved.given, purpose),
    work: () => buildToolWork(job, resolved, command, purpose),
    // A plan ends whenever its run stops. A running apply ends early only if a user cancels it.
    ends: purpose === 'plan' ? job.run.progress.stopping !== undefined : isCancelled(job.run),
    approved: command.approved !== undefined,
  };
}

function timeLimitOf(
  { planRole, applyRole, timeLimitMs }: StackSettings,
  purpose: ToolPurpose,
): Pick<StackRequest, 'timeLimitMs' | 'roleLimited'> {
  return limitUnderRole(purpose === 'plan' ? planRole : applyRole, timeLimitMs);
}

async function buildToolWork(
  job: StackContext,
  resolved: ResolvedStack,
  command: StackCommand,
  purpose: ToolPurpose,
): Promise<ToolWork> {
  const { stack, identity, given, commit, masks } = resolved;
  const { ports, run } = job;
  const source = run.settings.sources?.[(stack.cluster && given.releasesAt) ?? commit];
  if (!source || 'problem' in source)
    throw new LockkeeperError(
      sourceProblem(run, commit) ?? { code: 'INTERNAL', message: 'The source files for the stack are missing.' },
    );
  const { credentials, identities, tokens } = await accessOfRole(job, given, purpose);
  const secret = { ...secretVariables(job, given), ...credentials };
  const texts = stack.secretVariables.map((name) => String(stack.variables[name]));
  const isUnattended = !given.isProtected && !run.settings.gated && !isScan(run.kind);
  const others = [...nestedSecrets(stack), ...masks, ...(resolved.plannedCredentials ?? [])];
  return {
    format: 1,
    expects: 'none',
    ...command,
    tool: stack.tool,
    ...(stack.version === undefined ? {} : { version: stack.version }),
    root: stack.root,
    source: unwrapObjectKey(ports.keys, source),
    variables: stack.variables,
    secretVariables: stack.secretVariables,
    ...(await setupWork(job, resolved, command)),
    ...(await knownEditsFor(job, resolved, command)),
    ...(stack.structured ? { structured: stack.structured } : {}),
    ...clusterWork(resolved.isAdopted ? keepingVolumes(stack.cluster) : stack.cluster, given, {
      ...resolved.may,
      ...definedFields({ recorded: resolved.recorded }),
      ...(hasPurpose(run, 'undo') && { undoes: true }),
    }),
    ...(given.releases && { releases: unwrapObjectKey(ports.keys, given.releases) }),
    ...(stack.backend ? { backendConfig: stack.backend.config } : {}),
    ...(purpose === 'plan' && !run.settings.gated ? { discardsPlan: true as const } : {}),
    ...((isUnattended || given.targeting) && { listsStateOnly: true as const }),
    environment: { ...given.env, ...secret },
    ...(identities && { identities }),
    mask: [
      ...new Set([
        ...Object.values(secret),
        ...tokens,
        ...texts,
        ...(stack.cluster ? others.flatMap(masksFor) : others),
      ]),
    ],
    cacheKey: deriveCacheKey(ports.keys.sealing, run, purpose, ports.clock.now()),
    show: given.show,
    ...(given.targeting && !command.destroys ? { targeting: given.targeting } : {}),
    ...(isScan(run.kind) || command.do === 'apply' ? {} : { diff: true }),
    ...(purpose === 'plan' && given.keepsJson && run.settings.protects?.length ? { keepsJson: true as const } : {}),
    fingerprintKey: stackFingerprintKey(ports.keys.fingerprint, identityHash(identity)),
    timeoutMs: timeLimitOf(given, purpose).timeLimitMs,
  };
}

/** Only a job that makes a new plan compares live values. */
async function knownEditsFor(
  { ports, run }: StackContext,
  { stack, identity }: ResolvedStack,
  command: StackCommand,
): Promise<Pick<ToolWork, 'knownEdits'>> {
  // mutation-point: finding.known-edits
  if (stack.cluster || command.destroys || command.do === 'apply') return {};
  return { knownEdits: await readKnownEdits(ports, { scope: runScope(run), stack: identity.key }) };
}

/** Secrets inside lists, maps, backend settings and `setup_env`, and the kubeconfig. The values next to them are not masked. */
export const nestedSecrets = ({
  structured = {},
  backend,
  setup,
  cluster,
}: Pick<StackLine, 'structured' | 'backend' | 'setup' | 'cluster'>): string[] => [
  ...[...Object.values(structured), backend, setup].flatMap((part) => part?.secrets ?? []),
  ...(cluster?.access && 'kubeconfig' in cluster.access ? [cluster.access.kubeconfig] : []),
];

export function secretVariables({ secrets }: StackContext, given: StackSettings): Record<string, string> {
  return Object.fromEntries(
    Object.entries(given.secrets).flatMap(([name, address]) => {
      const value = secrets.references[address];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}
