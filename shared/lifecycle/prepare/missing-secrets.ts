/** Finds the credentials and secrets that a run lacks, so that an apply fails before its first write instead of after it. */

import { isUnselectedLine } from '../../engine/inspect/dashboard-selection.ts';
import { unresolvedSecret } from '../../engine/values/check-inputs.ts';
import { emptyResult } from '../../engine/values/job-outcomes.ts';
import { variableOf } from '../../errors/details.ts';
import { LockkeeperError, type Problem, withAdvice } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import { whereToSet } from '../../model/run/advice/where-to-set.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import type { Stopping } from '../../model/run/run-progress.ts';
import { outputsIn } from '../../plan/references.ts';
import { leaves, resolveParams } from '../../plan/resolve.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { contextOf, credentialsOf, isStack, maskProblem, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { parseReference } from '../../secrets/reference.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { readOnlyGuard } from '../control/poll-deployment.ts';

/** A credential or secret that a line cannot run without. */
interface MissingSecret {
  readonly line: string;
  /** The run added the line, so the user will not find it in the plan. */
  readonly isImplicit: boolean;
  /** The variable, or else the address in a secret store. */
  readonly name: string;
  readonly isVariable: boolean;
  /** What the line's job would report. */
  readonly problem: Problem;
  /** The run pauses before this line, and the value may be there when it resumes. */
  readonly mayArrive: boolean;
}

type Lack = Pick<MissingSecret, 'name' | 'isVariable' | 'problem'>;
type CheckPorts = Pick<Ports, 'registry' | 'bindOp' | 'mode' | 'simulated' | 'redactor' | 'resumesInOtherJob'>;

/** In the order of the lines, and for each line in the order in which its job would notice them. Sends no request. */
export function findMissingSecrets(
  ports: CheckPorts,
  run: Run,
  lines: readonly PhaseLine[],
  policy: Policy,
  secrets: SecretSet,
): MissingSecret[] {
  const specs = new Map(lines.map(({ spec }) => [spec.id, spec]));
  // The job of a line that is only read, or that stays in a rollback, may need none of them.
  const applied = lines.filter((line) => !isUnselectedLine(run, line) && !line.spec.rollback?.planned?.stays);
  return applied.flatMap(({ spec }) =>
    [
      ...unresolvedParams(spec, secrets),
      ...unusableCredentials(ports, run, spec, secrets),
      ...(isStack(ports, spec) && !ports.simulated ? unresolvedForTool(policy, run, secrets) : []),
    ].map((lack) => ({
      ...lack,
      line: spec.id,
      isImplicit: spec.redeploy !== undefined,
      problem: maskProblem(ports, lack.problem),
      mayArrive: mayArrive(ports, lack, spec, specs),
    })),
  );
}

function unresolvedParams({ params }: LineSpec, secrets: SecretSet): Lack[] {
  const resolved = resolveParams(params, {
    output: () => ({ value: undefined, sensitive: false }),
    secret: (address) => secrets.references[address],
  });
  return leaves(resolved).flatMap(({ path, value }) =>
    value.kind === 'unresolved' ? unresolved(path, value.ref, secrets) : [],
  );
}

const unresolvedForTool = (policy: Policy, run: Run, secrets: SecretSet): Lack[] =>
  Object.entries(environmentPolicy(policy, run.environment).stacks?.secrets ?? {})
    .filter(([, address]) => secrets.references[address] === undefined)
    .map(([name, address]) => unresolved(`stacks.secrets.${name}`, address, secrets));

function unresolved(path: string, address: string, { failures }: SecretSet): Lack {
  const reference = parseReference(address);
  const problem = unresolvedSecret(path, address, failures);
  return reference?.scheme === 'env'
    ? { name: reference.name, isVariable: true, problem }
    : { name: address, isVariable: false, problem };
}

/** Only binding shows whether an op needs its credentials. It stops at the first, so any others that are not set follow. */
function unusableCredentials(ports: CheckPorts, run: Run, spec: LineSpec, { credentials }: SecretSet): Lack[] {
  const { id: line, provider } = spec;
  const op = opOf(ports, spec);
  try {
    ports.bindOp(op, { line, credentials, provider, context: contextOf(run), guard: readOnlyGuard });
    return [];
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    if (error.code !== 'PROVIDER_AUTH') return [];
    const { problem } = error;
    const declared = credentialsOf(op, provider).map(({ variable }) => variable);
    const names = declared.filter((name) => credentials[name] === undefined || name === variableOf(problem));
    return (names.length > 0 ? names : declared).map((name) => ({ name, isVariable: true, problem }));
  }
}

/** Each round reads the secrets again. A user can set one during a manual step, and a line can store one before a deployment. */
function mayArrive(ports: CheckPorts, lack: Lack, spec: LineSpec, specs: ReadonlyMap<string, LineSpec>): boolean {
  const earlier = spec.verifies ? [...specs.values()].filter((one) => one !== spec) : ancestorsOf(spec, specs);
  if (earlier.some((one) => lineTraitsOf(opOf(ports, one)).isByHand)) return true;
  const awaitsEvent = ({ params }: LineSpec): boolean =>
    outputsIn(params).some(({ line, output }) => {
      const source = specs.get(line);
      return source && declaredOutputs(opOf(ports, source), source.params)[output]?.available === 'external';
    });
  if (![...earlier, spec].some(awaitsEvent)) return false;
  if (ports.resumesInOtherJob) return true;
  // No line can change the variables of the process that runs it.
  if (lack.isVariable && modeOf(ports).readsCheckout) return false;
  const mayStore = (one: LineSpec): boolean =>
    one.adapter === 'http' || (lineTraitsOf(opOf(ports, one)).runsFiles && !('migrations' in one.params));
  return earlier.some(mayStore);
}

function ancestorsOf({ needs }: LineSpec, specs: ReadonlyMap<string, LineSpec>): LineSpec[] {
  const ids = new Set(needs);
  for (const id of ids) for (const needed of specs.get(id)?.needs ?? []) ids.add(needed);
  return [...ids].flatMap((id) => specs.get(id) ?? []);
}

/** Gives each line that lacks something the result that its job would have had. */
export const withMissingSecrets = (lines: readonly PhaseLine[], missing: readonly MissingSecret[]): PhaseLine[] =>
  lines.map((line) => {
    const problem = missing.find((one) => one.line === line.spec.id)?.problem;
    const status = problem?.code === 'SECRET_UNRESOLVED' ? 'blocked' : 'failed';
    return problem ? { ...line, result: { ...emptyResult, status, problem } } : line;
  });

/**
 * Stops the run if any is fatal. Otherwise warns, unless the line's own job will say it all: a job names only its first,
 * and none while it waits or is blocked.
 */
export function reportMissingSecrets(
  ports: Pick<Ports, 'mode'>,
  run: Run,
  missing: readonly MissingSecret[],
  fatal: readonly MissingSecret[],
): { readonly stopping?: Stopping; readonly warning?: Problem } {
  const [first] = [...fatal, ...missing];
  if (!first) return {};
  const problem = namingAll(ports, run, first.problem, missing);
  if (fatal.length > 0) return { stopping: run.progress.stopping ?? { cause: 'failed', round: run.round, problem } };
  return missing.some(({ name, mayArrive }) => mayArrive || name !== first.name) ? { warning: problem } : {};
}

/** Keeps the code and the details of the first problem, at which the run would have failed. */
function namingAll(ports: Pick<Ports, 'mode'>, run: Run, first: Problem, missing: readonly MissingSecret[]): Problem {
  const byName = Map.groupBy(missing, ({ name }) => name);
  const names = [...byName].map(([name, uses]) => {
    const inPlan = uses.filter(({ isImplicit }) => !isImplicit);
    const [line, ...others] = new Set((inPlan.length > 0 ? inPlan : uses).map((use) => use.line));
    return `${name} (line ${line}${others.length > 0 ? ` and ${others.length} more` : ''})`;
  });
  const message = `This run has no usable value for ${names.join(', ')}.`;
  const variables = [...new Set(missing.filter(({ isVariable }) => isVariable).map(({ name }) => name))];
  return withAdvice(
    { ...first, message },
    missing.some(({ problem }) => problem.code === 'SECRET_UNRESOLVED') &&
      'If a secret exists, check the reference, the value and access to it.',
    ...whereToSet(ports, run, variables),
  );
}
