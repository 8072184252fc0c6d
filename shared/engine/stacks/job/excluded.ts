/** A stack that its own configuration switches off, as Terragrunt's `exclude` does. Lines that depend on it still run. */

import type { Problem } from '../../../errors/error.ts';
import type { ToolFailure } from '../../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../../model/kinds/stack.ts';
import type { JobOutcome, StackPart } from '../../../model/run/lines/line-result.ts';
import { isScan } from '../../../model/run/purpose/run-kind.ts';
import { excludedStackNote } from '../../../model/run/report.ts';
import type { ScannedLine } from '../../../model/scan/scanned-line.ts';
import { foreignText } from '../../../text/foreign-text.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { emptyResult } from '../../values/job-outcomes.ts';
import type { ResolvedStack } from './job.ts';
import { storeStackOutputs } from './outputs.ts';
import { stackNames } from './result.ts';

export const exclusionText = ({ message }: ToolFailure): string => `excluded ${foreignText(message)}`;

export function excludedResult(
  { ports, run, line, op, ledger }: InspectContext,
  resolved: ResolvedStack,
  failure: ToolFailure,
  toolResult: StackPart,
): JobOutcome {
  const { id } = line.spec;
  const why = exclusionText(failure);
  const stored = storeStackOutputs(ports, op, line.spec, failure.planned?.outputs ?? {});
  const unavailable = [...stored.missing, ...stored.tooLarge].map((name): [string, Problem] => [
    name,
    {
      code: 'OUTPUT_UNAVAILABLE',
      message: `The output \`${id}.${name}\` cannot be read, because line ${id} is ${why}.`,
      hint: 'Remove the exclusion, or the reference to this output.',
    },
  ]);
  return {
    result: {
      ...emptyResult,
      status: 'unchanged',
      ...stored.result,
      notes: { [excludedStackNote]: `${foreignText(failure.message)}, so it was neither planned nor applied` },
      ...(unavailable.length > 0 && { unavailable: Object.fromEntries(unavailable) }),
      names: stackNames(resolved, false, stackEntryOf(ledger, resolved.identity) !== undefined),
      ...toolResult,
      ...(isScan(run.kind) && { scanned: notScanned(id, why) }),
    },
    secret: stored.secret,
  };
}

function notScanned(line: string, why: string): ScannedLine {
  const unobserved = { reason: 'cannot-read', detail: `The stack is ${why}.` } as const;
  return {
    looked: 'cannot',
    resources: [],
    stack: { records: [{ address: line, status: 'not-observed', unobserved }] },
  };
}
