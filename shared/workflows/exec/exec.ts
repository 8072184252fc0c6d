import type { ExecRequest } from '../../../events/exec-request.ts';
import { resolveLine } from '../../engine/values/inputs.ts';
import { checkProductionOutputs } from '../../engine/values/production-outputs.ts';
import { decryptRunSecrets } from '../../engine/values/run-secrets.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { loadMaskedLines } from '../../lifecycle/finish/finalize.ts';
import { loadPlanOrEndRun } from '../../lifecycle/plan/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import type { Value } from '../../model/op/value.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { splitReference } from '../../plan/references.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import { authorizeExec } from '../../policy/authorize/exec-rules.ts';
import { buildReport, roundStatus } from '../../reporting/report/build-report.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { hasReleasedValues, releaseValues } from '../../store/runs/exec-outputs.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Releases the requested outputs, encrypted to the caller's key, or ends the run with the reason why not. Publishes
 * nothing.
 */
export async function finalizeExec(ports: Ports, run: Run, request: ExecRequest): Promise<void> {
  const { lines } = await loadMaskedLines(ports, run);
  const planned = roundStatus(run, lines);
  // An earlier attempt may have released the values and then deleted the run's secrets.
  const isDue = planned === 'complete' && !(await hasReleasedValues(ports.table, run.id));
  const problem = isDue ? await release(ports, run, request, lines).catch(refusalIn) : undefined;
  const outcome = problem ? ({ status: 'failed', lines: [], problem } as const) : { status: planned, lines };
  const report = ports.redactor.maskJson(buildReport(run, { ...outcome, managed: 0, finishedAt: isoNow(ports.clock) }));
  await endRun(ports, run, report, await storeReport(ports, report));
}

/** The user is waiting, so only a failure of the store repeats the step. */
function refusalIn(error: unknown): Problem {
  if (error instanceof LockkeeperError && error.code !== 'STORE_UNREACHABLE') return error.problem;
  throw error;
}

async function release(
  ports: Ports,
  run: Run,
  request: ExecRequest,
  lines: readonly RunLine[],
): Promise<Problem | undefined> {
  const secrets = await decryptRunSecrets(ports, run);
  const params = Object.fromEntries(request.variables.map(({ from }) => [from, { from }]));
  const resolved = resolveLine(ports, run, { spec: { id: 'exec', params } }, lines, secrets);
  const values = request.variables.map(({ name, from }) => [name, textOf(from, resolved[from] as Value, lines)]);
  const { problem } = await checkProductionOutputs({ ports, run, secrets }, params);
  if (problem) return problem;
  await releaseValues(ports, run, request, Object.fromEntries(values));
  const outputs = Object.keys(params).join(' ');
  ports.log.info('outputs released for exec', { run: run.id, by: run.request.triggeredBy, outputs });
  return undefined;
}

/** @throws LockkeeperError OUTPUT_UNAVAILABLE */
function textOf(reference: string, value: Value, lines: readonly RunLine[]): string {
  const { line: id, output } = splitReference(reference);
  const result = lines.find(({ spec }) => spec.id === id)?.result;
  // With changes to apply, the values are planned ones, or come from inputs that the plan file no longer shows.
  const isCurrent = result?.status === 'unchanged';
  if (value.kind === 'known' && isCurrent) return String(value.value);
  const withheld = result?.unavailable?.[output];
  if (withheld) throw new LockkeeperError(withheld);
  if (value.kind === 'keep')
    throw codedError(
      'OUTPUT_UNAVAILABLE',
      `${reference} is returned only on creation, and Lockkeeper has no copy for this scope.`,
      { verb: 'recreate', line: id, to: 'delete the resource and create it again' },
    );
  if (isCurrent)
    throw codedError('OUTPUT_UNAVAILABLE', `${reference} has no value yet.`, 'Try again after the deployment.');
  const message = `${reference} has no current value: line ${id} has changes that are not applied.`;
  throw codedError('OUTPUT_UNAVAILABLE', message, {
    verb: 'apply',
    to: 'apply them first',
    note: 'To select another scope instead, add --pr.',
  });
}

/** `exec` reads outputs by planning only the lines that it names, and those that they depend on. */
export async function prepareExec(ports: Ports, run: Run, { variables }: ExecRequest): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, run);
  if (!loaded) return;
  try {
    authorizeExec(loaded.policy, run.environment);
    for (const { from } of variables) requireOutput(ports, run, loaded.lines, from);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return closeEarly(ports, run, 'failed', error.problem);
  }
  const named = variables.map(({ from }) => splitReference(from).line);
  const lines = withDependencies(loaded.lines, named);
  await prepareLines(ports, run, { ...loaded, lines }, { kind: 'plan', warnings: [] });
}

function requireOutput(ports: Ports, run: Run, lines: readonly ActiveLine[], reference: string): void {
  const { line: id, output } = splitReference(reference);
  const line = lines.find((active) => active.id === id);
  if (!line) {
    const ids = lines.map((active) => active.id);
    const message = `${run.plan.path} has no line ${quoted(id)} in ${run.environment}${didYouMean(id, ids)}.`;
    throw codedError('REF_UNKNOWN', message, 'Write `--with NAME=<line>.<output>`, with a line that was applied.');
  }
  const names = Object.keys(declaredOutputs(opOf(ports, line), line.params));
  if (names.includes(output)) return;
  const message = `Line ${id} has no output ${quoted(output)}${didYouMean(output, names)}.`;
  throw codedError('REF_OUTPUT_UNKNOWN', message, names.length > 0 ? `Use ${listed(names, 'or')}.` : 'It has none.');
}
