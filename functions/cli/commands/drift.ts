import { failedRead, type ReadDocument } from '../../../shared/drift/format/read-document.ts';
import { LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import { declaredIn, readPlanFile } from '../checkout/plan-file.ts';
import { documentOfScan } from '../drift/live.ts';
import { memberOf } from '../drift/member.ts';
import { judgePrinting } from '../drift/output-flags.ts';
import { judgeLine, type ReadAsked, readAsked, withEnvironment } from '../drift/read-request.ts';
import { ReadRefused } from '../drift/refused-read.ts';
import { driftAnswer, type Printed } from '../drift/result.ts';
import { documentOfLedger } from '../drift/state.ts';
import { readStack } from '../drift/tool/read-stack.ts';
import { isStackLine } from '../drift/tool/stack-line.ts';
import { shownIn } from '../drift/visible-attributes.ts';
import type { Surroundings } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';
import { Interrupted } from '../model/interrupted.ts';
import type { Answer } from '../model/result.ts';
import type { CommandContext } from './command.ts';

/**
 * Reads the drift of a plan's lines, or of one stack in the working tree. Changes no resources (I4). A failed read becomes the document's
 * error, with exit code 1.
 * @throws Interrupted; LockkeeperError USAGE
 */
export async function driftCommand(invocation: DriftInput, surroundings: CommandContext): Promise<Answer> {
  judgePrinting(invocation, surroundings.cwd);
  judgeShow(invocation, surroundings);
  return driftAnswer(await printedOf(invocation, surroundings), invocation, surroundings);
}

function judgeShow(invocation: DriftInput, surroundings: Surroundings): void {
  if (invocation.show === undefined) return;
  shownIn({ show: invocation.show }, surroundings.cwd);
  if (isStackLine(invocation, surroundings)) return;
  throw new LockkeeperError({
    code: 'USAGE',
    message: '--show applies only to Terraform, OpenTofu and Pulumi lines. Other lines always show their non-secret values.',
    hint: 'Remove --show, or select a stack with --member <line>.',
  });
}

async function printedOf(invocation: DriftInput, surroundings: CommandContext): Promise<Printed> {
  const { member } = invocation;
  const { version } = surroundings;
  try {
    if (isStackLine(invocation, surroundings)) return await readStack(invocation, surroundings);
    const asked = readAsked(invocation);
    const found = await memberOf(invocation, surroundings);
    const { declared } = declaredIn(surroundings.cwd, found.plan);
    const placed = withEnvironment(found, surroundings.environment, declared);
    return { document: await read(placed, asked, surroundings), read: asked.read };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    if (error instanceof ReadRefused) {
      const problem = { code: 'DRIFT_NOT_READ', message: error.message, details: { reason: error.code } } as const;
      return { document: failedRead({ member, lockkeeper: version }, error.code, error.message), problem };
    }
    const problem = problemOf(error);
    return { document: failedRead({ member, lockkeeper: version }, 'command-failed', `${problem.code}: ${problem.message}`), problem };
  }
}

async function read(input: DriftInput, request: ReadAsked, { backend, cwd, version }: CommandContext): Promise<ReadDocument> {
  if (request.read === 'state') {
    const { plan } = readPlanFile(cwd, input.plan);
    return backend.readScope(input, ({ store }, scope) => documentOfLedger(store, scope, plan, request, version));
  }
  return documentOfScan(await backend.scan({ ...input, line: request.line, checkLines: (lines) => judgeLine(request, lines) }), request, version);
}
