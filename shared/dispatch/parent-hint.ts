/** Advice for a line whose project, site or other parent may have been deleted. */

import type { AdviceParts, Step } from '../errors/advice.ts';
import { requestOf } from '../errors/details.ts';
import { type Problem, withAdvice } from '../errors/error.ts';
import { type Entry, isIntent } from '../model/ledger/entry.ts';
import { isRollingBack } from '../model/phase/phase.ts';
import { stepScope } from '../model/run/advice/run-steps.ts';
import type { LineResult } from '../model/run/lines/line-result.ts';
import type { LineSpec } from '../model/run/lines/line-spec.ts';
import { hasPurpose, isRemoval, purposeIf } from '../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { readLedgerLine } from '../store/ledger/ledger-line.ts';

/** Responses that a deleted parent and a credential without access can both cause. */
function mayBeGone(problem: Problem): boolean {
  const { status = 0, method } = requestOf(problem);
  return [401, 403, 404].includes(status) || (status === 400 && method === 'GET');
}

const hasMoved = (problem: Problem): boolean => Math.floor((requestOf(problem).status ?? 0) / 100) === 3;

/** Gitea answers 500 for the comments of a deleted issue. */
function isBrokenRead(problem: Problem): boolean {
  const { status, method } = requestOf(problem);
  return status === 500 && method === 'GET';
}

const declaredHint =
  'Check the provider block and the credential. If the project or other parent was deleted, point the line at a new one or remove the line. ' +
  'Its old resources count as gone in a prune or destroy.';

export async function withParentHint(
  { table }: Pick<Ports, 'table'>,
  run: Run,
  { id }: LineSpec,
  result: LineResult,
): Promise<LineResult> {
  const { problem } = result;
  const removing = isRemoval(run.kind) || isRollingBack(run);
  if (
    !problem ||
    !(removing
      ? mayBeGone(problem) || hasMoved(problem) || isBrokenRead(problem)
      : problem.code === 'PROVIDER_NOT_FOUND')
  )
    return result;
  const entries = (await readLedgerLine(table, runScope(run), id))?.entries ?? [];
  if (entries.length === 0) return result;
  if (!removing) return entries.every(isIntent) ? result : { ...result, problem: withAdvice(problem, declaredHint) };
  // `forget` takes the whole line or its orphans, so it is no help for other resources beside ones that are meant to stay.
  const isUnwanted = (entry: Entry): boolean =>
    run.kind === 'destroy' || entry.orphan === true || entry.run === (purposeIf(run, 'undo')?.run ?? run.id);
  const isWholeLine = entries.every(isUnwanted);
  if (!isWholeLine && (run.kind !== 'prune' || hasPurpose(run, 'undo'))) return result;
  const forget: Step = { verb: 'forget', line: id, scope: stepScope(run), flags: { orphans: !isWholeLine } };
  const again: Step = { verb: isRollingBack(run) ? 'undo' : 'retry', run: run.id };
  return { ...result, problem: withAdvice(problem, ...removalAdvice(problem, again, forget)) };
}

function removalAdvice(problem: Problem, again: Step, forget: Step): AdviceParts {
  if (isBrokenRead(problem))
    return [
      { ...again, when: 'When the provider has recovered' },
      { ...forget, when: 'If the resource was deleted with its parent' },
    ];
  if (hasMoved(problem))
    return [
      'A removal uses the recorded address.',
      { ...forget, when: 'If the resource has moved', first: 'delete it at the provider' },
      { ...again, when: 'Otherwise', first: 'check the credential' },
    ];
  return [
    requestOf(problem).status === 403 && 'If the provider protects the resource, lift that protection.',
    'If the credential is wrong or lacks access, fix it.',
    { ...again, to: 'try again' },
    { ...forget, when: 'If the resource was deleted with its project or account' },
  ];
}
