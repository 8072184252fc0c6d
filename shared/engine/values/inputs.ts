import { together } from '../../async/together.ts';
import { detailsOf, lineOfProblem } from '../../errors/details.ts';
import { type Problem, RetryLater } from '../../errors/error.ts';
import type { Scalar } from '../../model/config/plan.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import { pendingIn, type ResolvedParams } from '../../model/op/value.ts';
import { isPlanning, isRollingBack } from '../../model/phase/phase.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { isAppliedWhole } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { continuesOnFailure, isHeldByDependency, isLeftOut } from '../../model/run/on-failure.ts';
import type { Run } from '../../model/run/run.ts';
import { outputsIn, splitReference } from '../../plan/references.ts';
import { leaves, type OutputSource, resolveParams } from '../../plan/resolve.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { plannedOutcome } from './carried-outputs.ts';
import { decryptLineOutputs } from './encrypted-outputs.ts';
import type { RunSecrets } from './run-secrets.ts';

/** A line that another line depends on, plus the redeploy that provides its external outputs if the dependent waits for those. */
export type LineDependency = RunLine & {
  readonly redeploy?: RunLine;
  /** Its sensitive outputs, if a rollback has yet to apply it. */
  readonly secret?: Readonly<Record<string, Scalar>> | undefined;
};

/** The failure of the external event that would have provided the line's outputs. */
const eventFailureOf = ({ result, redeploy }: LineDependency): Problem | undefined =>
  result?.externalFailed ?? redeploy?.result?.externalFailed;

/** `dead`: a dependency will not succeed in this round. */
export type DependencyState =
  | { readonly state: 'ready'; readonly lines: readonly LineDependency[] }
  | { readonly state: 'dead'; readonly problem: Problem }
  | { readonly state: 'waiting'; readonly on: string; readonly event: string };

/** Statuses that allow dependent lines to proceed. */
const successStatuses: ReadonlySet<string> = new Set([
  'applied',
  'unchanged',
  'create',
  'update',
  'adopt',
  'pending',
  'todo',
  'run',
]);

/** A failed redeploy has a successful status, and stops only the lines that use its outputs. */
const isUnusable = ({ result }: RunLine): boolean =>
  result !== undefined && isLeftOut(result) && !successStatuses.has(result.status);

/**
 * Reads a line's dependencies in this phase with strong consistency and decides whether it can proceed.
 * @throws RetryLater if a dependency has not finished yet.
 */
export async function readDependencies(
  ports: Pick<Ports, 'table' | 'keys' | 'redactor'>,
  run: Run,
  line: RunLine,
  acceptedStatuses = successStatuses,
): Promise<DependencyState> {
  const { precedes = [], follows = [] } = line.spec.rollback ?? {};
  const lines = await together(
    [...line.spec.needs, ...(line.spec.awaits ?? []), ...follows].map((id) => readRunLine(ports.table, run.id, id)),
  );
  const found = lines
    .filter((needed) => needed !== undefined)
    .map((needed) => (precedes.includes(needed.spec.id) ? { ...needed, ...plannedOutcome(ports, needed) } : needed));
  const leftOut = continuesOnFailure(run) && !isRollingBack(run) && found.find(isUnusable);
  if (leftOut) return { state: 'dead', problem: skippedAfter(leftOut) };
  const waiting = found.find((needed) => needed.result?.status === 'waiting');
  if (waiting)
    return {
      state: 'waiting',
      on: waiting.result?.waitingOn ?? waiting.spec.redeploy?.lines[0] ?? waiting.spec.id,
      event: waiting.result?.waitingFor ?? 'deploy',
    };
  const early = found.find((needed) => !needed.result);
  if (early) throw new RetryLater(`dependency ${early.spec.id} has not finished yet`, 5);
  // mutation-point: line.failed-dependency
  const dead = found.find((needed) => !acceptedStatuses.has(needed.result?.status ?? ''));
  if (dead || found.length < lines.length) {
    const id = dead?.spec.id ?? 'unknown';
    // A removal reverses the order, so the other line is the dependant.
    const order = acceptedStatuses.has('destroyed') ? 'is removed after' : 'depends on';
    const relation = follows.includes(id) || isRollingBack(run) ? 'goes back after' : order;
    return {
      state: 'dead',
      problem: {
        code: 'DEPENDENCY_BLOCKED',
        message: `This line ${relation} line ${id}, which ended with status ${dead?.result?.status ?? 'unknown'}.`,
        details: { line: id },
      },
    };
  }
  const redeploys = new Map(found.map((one) => [one.spec.id, one]));
  const withRedeploy = (one: RunLine): LineDependency => {
    const redeploy = line.spec.awaits?.includes(one.spec.redeployedBy ?? '')
      ? redeploys.get(one.spec.redeployedBy as string)
      : undefined;
    return redeploy === undefined ? one : { ...one, redeploy };
  };
  return {
    state: 'ready',
    lines: found.filter(({ spec }) => !spec.redeploy && !follows.includes(spec.id)).map(withRedeploy),
  };
}

/** Finds a failed external event that would have provided one of the line's inputs. */
export async function findFailedEvent(
  ports: Pick<Ports, 'table'>,
  run: Run,
  { spec }: RunLine,
): Promise<Problem | undefined> {
  for (const { line, output } of outputsIn(spec.params)) {
    const producer = await readRunLine(ports.table, run.id, line);
    const by = producer?.spec.redeployedBy;
    const redeploy = by === undefined ? undefined : await readRunLine(ports.table, run.id, by);
    const given = { ...producer?.result?.outputs, ...redeploy?.result?.outputs };
    const failed = producer && eventFailureOf(redeploy ? { ...producer, redeploy } : producer);
    if (failed && given[output] === undefined) return failed;
  }
  return undefined;
}

/** Explains why one of the line's inputs will never arrive: its producer lacks the output, or the event that provides it failed. */
export function findFailedInput(params: ResolvedParams, needed: readonly LineDependency[]): Problem | undefined {
  const awaited = leaves(params).flatMap(({ value }) => pendingIn(value).map(splitReference));
  return needed.flatMap((one) =>
    awaited.flatMap(({ line, output }) =>
      line === one.spec.id ? (one.result?.unavailable?.[output] ?? eventFailureOf(one) ?? []) : [],
    ),
  )[0];
}

/** Resolves a line's parameters from its dependencies' outputs and the run's secrets. Strings that interpolate a secret are also masked as a whole. */
export function resolveLine(
  ports: Pick<Ports, 'redactor' | 'registry'>,
  run: Run,
  line: { readonly spec: Pick<RunLine['spec'], 'id' | 'params'> },
  needed: readonly LineDependency[],
  secrets: RunSecrets,
): ResolvedParams {
  const outputs = new Map(needed.map((one) => [one.spec.id, decryptOutputs(ports, secrets, one)]));
  const params = resolveParams(line.spec.params, {
    output: (id, name) =>
      sourceOf(
        ports,
        run,
        needed.find((one) => one.spec.id === id),
        name,
        outputs.get(id)?.[name],
      ),
    secret: (reference) => secrets.references[reference],
  });
  for (const { path, value } of leaves(params)) {
    if (value.kind === 'known' && value.parts && value.sensitive)
      ports.redactor.register(String(value.value), `${line.spec.id}.${path}`);
  }
  return params;
}

/** Describes one output of a finished line. During planning, a once-only output is pending if the line would still create something. */
function sourceOf(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  line: LineDependency | undefined,
  output: string,
  value: Scalar | undefined,
): OutputSource {
  if (!line) return { value, sensitive: false };
  const spec = declaredOutputs(opOf(ports, line.spec), line.spec.params)[output];
  // `storeOutputs` also stores null for an unmarked output that contains a secret.
  const sensitive = spec?.sensitive === true || spec?.once === true || stored(line)[output] === null;
  if (line.result?.structured?.includes(output)) return { value, sensitive, structured: true };
  if (!spec?.once) return { value, sensitive };
  const { once, status, changes = [] } = line.result ?? {};
  const awaited = isPlanning(run) && (status === 'pending' || changes.some(({ kind }) => kind === 'create'));
  return { value, sensitive, once: { of: once?.[output], ...(awaited ? { awaited } : {}) } };
}

const stored = ({ result, redeploy }: LineDependency): LineResult['outputs'] => ({
  ...result?.outputs,
  ...redeploy?.result?.outputs,
});

/** All outputs of a finished line and its redeploy, with sensitive values decrypted. */
function decryptOutputs(
  ports: Pick<Ports, 'redactor'>,
  secrets: RunSecrets,
  { redeploy, ...line }: LineDependency,
): Record<string, Scalar> {
  if (redeploy) return { ...decryptOutputs(ports, secrets, line), ...decryptOutputs(ports, secrets, redeploy) };
  const result = line.result as LineResult;
  const known = Object.entries(result.outputs).filter((entry): entry is [string, Scalar] => entry[1] !== null);
  // Outdated sensitive outputs stay stored for masking. Pass on only those that the result of a stack or rebuilt database lists, as null.
  const sensitive = Object.entries(line.secret ?? decryptLineOutputs(ports, secrets, line)).filter(
    ([name]) => !(isAppliedWhole(line.spec) || line.spec.rebuilds) || result.outputs[name] === null,
  );
  return Object.fromEntries([...known, ...sensitive]);
}

/** The id of the line whose failure kept this one from running, or its own id if it failed itself. */
export function failedLineBehind({ spec, result }: RunLine): string {
  if (!result?.problem || !isHeldByDependency(result)) return spec.id;
  return detailsOf(result.problem, 'DEPENDENCY_BLOCKED').failed ?? lineOfProblem(result.problem) ?? spec.id;
}

/** Why a line is skipped in a run that continues after a failure. Names the line to fix, however far away it is. */
function skippedAfter(dependency: RunLine): Problem {
  const failed = failedLineBehind(dependency);
  const { id, redeploy } = dependency.spec;
  const [line, what] = redeploy ? [redeploy.lines[0] ?? id, 'the deployment of line'] : [id, 'line'];
  const why = failed === id ? 'failed' : `cannot run because line ${failed} failed`;
  const message = `This line depends on ${what} ${line}, which ${why}.`;
  return { code: 'DEPENDENCY_BLOCKED', message, details: { line, failed } };
}
