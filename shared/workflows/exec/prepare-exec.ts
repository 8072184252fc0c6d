import type { ExecRequest } from '../../../events/exec-request.ts';
import { codedError, LockkeeperError } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { loadPlanOrEndRun } from '../../lifecycle/plan/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import type { Run } from '../../model/run/run.ts';
import { splitReference } from '../../plan/references.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import { authorizeExec } from '../../policy/authorize/exec-rules.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';

/** `exec` reads outputs by planning only the lines that it names, and those that they depend on. */
export async function prepareExec(ports: Ports, run: Run, { variables }: ExecRequest): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, run);
  if (!loaded) return;
  try {
    authorizeExec(loaded.policy, run.environment);
    for (const { from } of variables) requireOutput(ports, run, loaded.lines, from);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return closeEarly(ports, run, 'failed', error.message, error.problem);
  }
  const named = variables.map(({ from }) => splitReference(from).line);
  const lines = withDependencies(loaded.lines, named);
  await prepareLines(ports, run, { ...loaded, lines }, { kind: 'plan', warnings: [] });
}

function requireOutput(ports: Ports, run: Run, lines: readonly ActiveLine[], reference: string): void {
  const { line: id, output } = splitReference(reference);
  const line = lines.find((one) => one.id === id);
  if (!line) {
    const ids = lines.map((one) => one.id);
    const message = `${run.plan.path} has no line ${quoted(id)} in ${run.environment}${didYouMean(id, ids)}.`;
    throw codedError('REF_UNKNOWN', message, 'Write `--with NAME=<line>.<output>`, with a line that was applied.');
  }
  const names = Object.keys(declaredOutputs(opOf(ports, line), line.params));
  if (names.includes(output)) return;
  const message = `Line ${id} has no output ${quoted(output)}${didYouMean(output, names)}.`;
  throw codedError('REF_OUTPUT_UNKNOWN', message, names.length > 0 ? `Use ${listed(names, 'or')}.` : 'It has none.');
}
