import { codedError, type Problem } from '../errors/error.ts';
import type { CredentialSpec } from '../http/credential.ts';
import type { WriteGuard } from '../http/request.ts';
import { definedFields } from '../json/defined-fields.ts';
import type { ProviderBlock, ReleaseContext } from '../model/config/plan.ts';
import type { OpCall } from '../model/op/call.ts';
import { stackOpOf } from '../model/op/line-kind.ts';
import type { Op, RoleGrant } from '../model/op/op.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import type { Run } from '../model/run/run.ts';
import type { SecretSet } from '../secrets/secret-set.ts';
import { withForeignLabels } from './foreign-labels.ts';
import type { Ports, WorkerPorts } from './ports.ts';

export const contextOf = (
  run: Pick<Run, 'environment' | 'scope' | 'branch' | 'commit' | 'pullRequest'>,
): ReleaseContext => ({
  environment: run.environment,
  scope: run.scope,
  branch: run.branch,
  sha: run.commit,
  pullRequest: run.pullRequest,
});

/** Finds the op of a line or ledger entry. It is missing if a plugin or another version of Lockkeeper provided it. */
export function opOf(ports: Pick<Ports, 'registry'>, at: { adapter: string; op: string }): Op {
  const op = ports.registry.find(at.adapter, at.op);
  if (op) return withForeignLabels(op);
  const hint =
    'List its plugin in LOCKKEEPER_PLUGINS, or build its adapter into the installation, and run the command again.';
  throw codedError(
    'OP_UNKNOWN',
    `This version of Lockkeeper has no op ${at.adapter}.${at.op}, and no plugin in LOCKKEEPER_PLUGINS provides it.`,
    hint,
  );
}

/** Whether a line is a stack, which a tool job plans and applies. */
export const isStack = (ports: Pick<Ports, 'registry'>, at: { adapter: string; op: string }): boolean =>
  stackOpOf(ports.registry.find(at.adapter, at.op)) !== undefined;

/** The adapter's credentials plus any that the provider block names. */
export const credentialsOf = (op: Op, provider: ProviderBlock): readonly CredentialSpec[] => [
  ...op.credentials,
  ...(op.credentialsFor?.(provider) ?? []),
];

/** Binds a line's op to its credentials, its provider's ids and the job's deadline. */
export async function bindLineOp(
  ports: Pick<Ports, 'registry' | 'bindOp' | 'fetchFor'>,
  run: Run,
  line: Pick<RunLine, 'spec'>,
  secrets: SecretSet,
  guard: WriteGuard,
): Promise<{ op: Op; call: OpCall }> {
  const op = opOf(ports, line.spec);
  const bound = ports.bindOp(op, {
    line: line.spec.id,
    credentials: secrets.credentials,
    fetch: ports.fetchFor?.(run),
    provider: line.spec.provider,
    context: contextOf(run),
    guard,
    roles: roleGrant(run),
  });
  const identity = line.spec.account ?? (await identityOf(op, run, bound));
  return { op, call: { ...bound, identity, ...(line.spec.rollsBack && { rollsBack: true, run: run.id }) } };
}

/** Resolves a provider block to the provider's ids. A stack is identified by the repository that contains its code. */
export const identityOf = (
  op: Op,
  { repository }: Pick<Run, 'repository'>,
  bound: Omit<OpCall, 'identity'>,
): Promise<Record<string, string>> =>
  stackOpOf(op) ? Promise.resolve({ repository: repository.id }) : op.identity(bound);

/** Masks secrets in a problem so that it can be stored and displayed. */
export function maskProblem(ports: Pick<WorkerPorts, 'redactor'>, problem: Problem): Problem {
  const { code, ...rest } = problem;
  return { code, ...ports.redactor.maskJson(rest) };
}

/** The session name that CloudTrail shows. */
export const roleSession = ({ id }: Pick<Run, 'id'>): string => `lockkeeper-${id.slice(0, 12)}`;

/** The roles that a run may use now. Only the phases behind the write gate get the apply role. */
export function roleGrant(run: Pick<Run, 'id' | 'phase' | 'settings'>): RoleGrant {
  const { plan, apply } = run.settings.awsRoles ?? {};
  // mutation-point: sigv4.apply-role
  const mayWrite = run.phase === 'applying' || run.phase === 'rolling-back';
  return { session: roleSession(run), ...definedFields({ plan, apply: mayWrite ? apply : undefined }) };
}
