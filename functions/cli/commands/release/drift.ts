import { failedRead, type ReadDocument } from '../../../../shared/drift/format/read-document.ts';
import { problemOf, usageError } from '../../../../shared/errors/error.ts';
import { ReadRefused } from '../../../../shared/iac/definition/refused-read.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import type { ScanRequest } from '../../backends/backend.ts';
import { findPullRequest, namesScope } from '../../backends/find-pull-request.ts';
import { declaredEnvironments, readPlanFile } from '../../checkout/project/plan-file.ts';
import { driftOfAllPlans, isInstallationScan, onDefaultBranch } from '../../drift/all-plans.ts';
import { resolveMember } from '../../drift/member.ts';
import { assertKnownLine, parseReadRequest, type ReadRequest, withEnvironment } from '../../drift/read-request.ts';
import { checkOutputFlags, type DriftOutcome, driftResult } from '../../drift/result.ts';
import { documentOfLedger, documentOfScan } from '../../drift/scan-document.ts';
import { readStack } from '../../drift/tool/read-stack.ts';
import { isStackLine, withScannedLineAsResource } from '../../drift/tool/stack-line.ts';
import { visibleAttributes } from '../../drift/visible-attributes.ts';
import type { Context } from '../../model/context.ts';
import type { DriftInput } from '../../model/input.ts';
import type { CommandContext } from '../command.ts';

/**
 * Reads the drift of a plan's lines, or of one stack in the working tree. Changes no resources (I4). A failed read becomes the document's
 * error, with exit code 1.
 * @throws Interrupted; LockkeeperError USAGE
 */
export async function driftCommand(typed: DriftInput, context: CommandContext): Promise<CommandResult> {
  checkOutputFlags(typed, context.cwd);
  const input = isInstallationScan(typed) ? await onDefaultBranch(typed, context) : typed;
  if (input.allPlans) return driftOfAllPlans(input, context, (selected) => readDrift(selected, context));
  checkShowFlag(input, context);
  return driftResult(await readDrift(input, context), input, context);
}

function checkShowFlag(input: DriftInput, context: Context): void {
  if (input.show === undefined) return;
  visibleAttributes({ show: input.show }, context.cwd);
  if (isStackLine(input, context)) return;
  throw usageError(
    '--show applies only to stack lines, such as `terraform.root`. Other lines always show their non-secret values.',
    'Remove --show, or select a stack with --member <line>.',
  );
}

/** Looks up the pull request, because a stack is read without a run and its workspace may be named after the scope. */
async function inFoundScope(input: DriftInput, context: CommandContext): Promise<DriftInput> {
  return namesScope(input, context)
    ? input
    : { ...input, ...(await findPullRequest(input, 'existing', context.backend, context)) };
}

async function readDrift(input: DriftInput, context: CommandContext): Promise<DriftOutcome> {
  const { member } = input;
  const by = { member, lockkeeper: context.version };
  try {
    if (isStackLine(input, context)) return await readStack(await inFoundScope(input, context), context);
    const selected = withScannedLineAsResource(input, context);
    const request = parseReadRequest(selected);
    const found = await resolveMember(selected, context);
    const { declared } = declaredEnvironments(context.cwd, found.plan);
    const resolved = withEnvironment(found, context.environment, declared);
    return { document: await read(resolved, request, context), read: request.read };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    if (error instanceof ReadRefused) {
      const problem = { code: 'DRIFT_NOT_READ', message: error.message, details: { reason: error.code } } as const;
      return { document: failedRead(by, error.code, error.message), problem };
    }
    const problem = problemOf(error);
    return { document: failedRead(by, 'command-failed', `${problem.code}: ${problem.message}`), problem };
  }
}

async function read(
  input: DriftInput,
  request: ReadRequest,
  { backend, cwd, version }: CommandContext,
): Promise<ReadDocument> {
  if (request.read === 'state') {
    const { plan } = readPlanFile(cwd, input.plan);
    return backend.readScope(input, ({ store }, scope) => documentOfLedger(store, scope, plan, request, version));
  }
  const scan: ScanRequest = { ...input, line: request.line, checkLines: (lines) => assertKnownLine(request, lines) };
  return documentOfScan(await backend.scan(scan), request, version, readerOf(input));
}
