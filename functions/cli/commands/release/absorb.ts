import { resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { hasOwnAdvice, ownAdviceOf } from '../../../../shared/errors/error.ts';
import type { DriftItem } from '../../../../shared/model/ledger/drift.ts';
import { stackOpOf } from '../../../../shared/model/op/line-kind.ts';
import type { LineReport } from '../../../../shared/model/run/report.ts';
import {
  type AbsorbedValue,
  type AbsorbSelection,
  cannotAbsorb,
  selectAbsorbable,
} from '../../../../shared/plan/absorb/absorbable.ts';
import { absorbIntoPlanFile } from '../../../../shared/plan/absorb/edit-plan-file.ts';
import type { RecipeFiles } from '../../../../shared/plan/catalog/recipe-catalog.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { replaceFile, writing } from '../../../../shared/platform/write-file.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import { assertLineExists } from '../../../../shared/store/overrides/line-command.ts';
import { type HintFlags, readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { readPlanBytes } from '../../checkout/project/plan-file.ts';
import { mergedRecipes } from '../../checkout/project/recipe-files.ts';
import { pushAbsorbBranch } from '../../checkout/pull-requests/absorb-branch.ts';
import { fetchPlanFile, namedCommit } from '../../checkout/pull-requests/named-commit.ts';
import type { Input, Invocation } from '../../model/input.ts';
import type { CommandContext } from '../command.ts';
import { runCommand } from './run.ts';

/**
 * Copies a line's drifted values into the plan file. An installation runs only commits, so with `--installation` the change is pushed to a branch
 * instead.
 * @throws LockkeeperError USAGE, NOTHING_TO_ABSORB, CANNOT_ABSORB; errors from planning.
 */
export async function absorbCommand(input: Input<'line'>, context: CommandContext): Promise<CommandResult> {
  const { line, plan } = input;
  // If another branch is checked out, its commits must stay out of the pull request.
  const base = input.installation === undefined ? undefined : await namedCommit(input, context);
  const planned = await runCommand('plan')({ ...input, ...(base && { sha: base }) }, context);
  const before = base === undefined ? readPlanBytes(context.cwd, plan) : await fetchPlanFile(context.cwd, plan, base);
  const { body, absorbed, left } = absorbInto(before, plan, line, planned, mergedRecipes(context.cwd));
  if (input.installation === undefined) {
    writing(plan, () => replaceFile(resolve(context.cwd, plan), body));
    return absorbResult(input, { absorbed, left }, `Updated ${plan}. Review and commit the change, then apply it.`);
  }
  const source = `${planned.report?.environment}, scope ${planned.report?.scope}`;
  const pushed = await pushAbsorbBranch({ line, path: plan, source, body, absorbed, ...(base && { base }) }, context);
  const next = `Pushed branch ${pushed.branch} to ${pushed.remote}. ${pushed.opened ? 'Review the' : 'Open a'} pull request: ${pushed.url}`;
  return absorbResult(input, { absorbed, left }, next, pushed);
}

/** Returns the plan file with the live values that a plan run found for one line. */
export function absorbInto(
  before: Buffer,
  path: string,
  line: string,
  { document }: Pick<CommandResult, 'document'>,
  recipes?: RecipeFiles,
): AbsorbSelection & { readonly body: Buffer } {
  const lines = (document['lines'] ?? []) as readonly LineReport[];
  const ids = lines.map(({ id }) => id);
  assertLineExists(line, ids);
  const found = lines.find(({ id }) => id === line) as LineReport;
  if (stackOpOf(registry.find(found.adapter, found.op))) {
    const hint = 'Update the stack’s own files with the live values, and commit them.';
    throw cannotAbsorb(line, 'it is a stack, whose resources are defined outside the plan file', hint);
  }
  const { absorbed, left } = selectAbsorbable(line, found, (document['drift'] ?? []) as readonly DriftItem[]);
  const body = absorbIntoPlanFile(before, line, absorbed);
  assertValidPlan(line, body, path, recipes);
  return { body, absorbed, left };
}

/** A live value may be invalid in a plan file, for example if it looks like a secret. */
function assertValidPlan(line: string, bytes: Buffer, path: string, recipes: RecipeFiles | undefined): void {
  const [problem] = readPlan(bytes, path, registry, recipes).problems;
  if (problem) {
    const why = `the plan file would become invalid (${problem.code}): ${problem.message.replace(/\.$/, '')}`;
    throw cannotAbsorb(line, why, ...(hasOwnAdvice(problem) ? ownAdviceOf(problem) : ['Edit the plan file manually.']));
  }
}

export function absorbResult(
  { line = '', plan, ...flags }: Pick<Invocation, 'line' | 'plan'> & HintFlags,
  { absorbed, left }: AbsorbSelection,
  next: string,
  pushed: { readonly branch?: string; readonly url?: string } = {},
): CommandResult {
  const { branch, url } = pushed;
  const reader = readerOf({ ...flags, plan, line });
  const skipped = left.map(({ advice, ...value }) => ({ ...value, hint: say(reader, ...advice) }));
  return {
    exit: 0,
    document: {
      line,
      plan,
      absorbed,
      ...(skipped.length === 0 ? {} : { left: skipped }),
      ...(branch === undefined ? {} : { branch, url }),
    },
    text: ({ paint, columns }) => {
      const rows = absorbed.map(
        ({ label, path: at, from, to }) =>
          `${paint('done', '~')} ${plain(label)}: ${plain(at)} ${plain(formatValue(from))} → ${plain(formatValue(to))}`,
      );
      const skips = skipped.map(({ why, hint }) => `${paint('open', '?')} Skipped: ${plain(why)}. ${plain(hint)}`);
      return wrapLines([...rows, ...skips, plain(next), ''].join('\n'), columns);
    },
  };
}

const formatValue = (value: AbsorbedValue['to']): string => JSON.stringify(value);
