import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import type { DriftItem } from '../../../shared/model/ledger/drift.ts';
import type { LineReport } from '../../../shared/model/run/report.ts';
import { type AbsorbedValue, type AbsorbSelection, cannotAbsorb, selectAbsorbable } from '../../../shared/plan/absorb/absorbable.ts';
import { absorbIntoPlanFile } from '../../../shared/plan/absorb/edit-plan-file.ts';
import { readPlan } from '../../../shared/plan/read.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { assertLineExists } from '../../../shared/store/overrides/line-command.ts';
import { onBranchOfItsOwn } from '../checkout/absorb-branch.ts';
import { readPlanBytes } from '../checkout/plan-file.ts';
import type { Input, Invocation } from '../model/input.ts';
import type { Answer } from '../model/result.ts';
import { type Typed, withFlags } from '../output/next-command.ts';
import type { CommandContext } from './command.ts';
import { runCommand } from './run.ts';

/**
 * `absorb <line>`: makes what somebody edited outside the plan. A plan run says what is live; the file gets it where the old value stands. Here
 * it is written into the file at hand. For a deployed stack, which runs commits, it becomes a commit of the person's own on a branch of its own,
 * pushed, and a pull request, and the file at hand stays (ADR 0070).
 *
 * @throws LockkeeperError USAGE, NOTHING_TO_ABSORB, CANNOT_ABSORB; what planning throws.
 */
export async function absorbCommand(invocation: Input<'line'>, surroundings: CommandContext): Promise<Answer> {
  const { line, plan } = invocation;
  const planned = await runCommand('plan')(invocation, surroundings);
  const { body, absorbed, left } = absorbInto(readPlanBytes(surroundings.cwd, plan), plan, line, planned);
  if (invocation.stack === undefined) {
    writeFileSync(resolve(surroundings.cwd, plan), body);
    return absorbAnswer(invocation, { absorbed, left }, `${plan} says it now. Look at the change, commit it, and apply.`);
  }
  const pushed = await onBranchOfItsOwn({ line, path: plan, body, absorbed }, surroundings);
  return absorbAnswer(
    invocation,
    { absorbed, left },
    `It is on branch ${pushed.branch} at ${pushed.remote}. ${pushed.opened ? 'Its' : 'Open its'} pull request: ${pushed.url}`,
    pushed,
  );
}

/** The plan file with what a plan run found live in a line. @throws LockkeeperError USAGE, NOTHING_TO_ABSORB, CANNOT_ABSORB. */
export function absorbInto(before: Buffer, path: string, line: string, { document }: Pick<Answer, 'document'>): AbsorbSelection & { readonly body: Buffer } {
  const lines = (document['lines'] ?? []) as readonly LineReport[];
  assertLineExists(
    line,
    lines.map(({ id }) => id),
  );
  const found = lines.find(({ id }) => id === line) as LineReport;
  if (registry.find(found.adapter, found.op)?.stack !== undefined)
    throw cannotAbsorb(
      line,
      'it is a stack, whose resources stand in its own files and not in the plan file',
      'Write what is live into those files, and commit them.',
    );
  const { absorbed, left } = selectAbsorbable(line, found, (document['drift'] ?? []) as readonly DriftItem[]);
  const body = absorbIntoPlanFile(before, line, absorbed);
  judgePlan(line, body, path);
  return { body, absorbed, left };
}

/** What was live may be what no plan file may say, such as something that looks like a secret. */
function judgePlan(line: string, bytes: Buffer, path: string): void {
  const [problem] = readPlan(bytes, path, registry).problems;
  if (problem)
    throw cannotAbsorb(
      line,
      `with it, the plan file would break a rule (${problem.code}): ${problem.message.replace(/\.$/, '')}`,
      problem.hint ?? 'Change it by hand.',
    );
}

/** @param typed the flags by which the next command is about the same place. */
export function absorbAnswer(
  { line = '', plan, ...typed }: Pick<Invocation, 'line' | 'plan'> & Typed,
  { absorbed, left }: AbsorbSelection,
  next: string,
  pushed: { readonly branch?: string; readonly url?: string } = {},
): Answer {
  const { branch, url } = pushed;
  const asTyped = (hint: string) => withFlags(hint, { ...typed, plan });
  const stays = left.map((one) => ({ ...one, hint: asTyped(one.hint) }));
  return {
    exit: 0,
    document: { line, plan, absorbed, ...(stays.length === 0 ? {} : { left: stays }), ...(branch === undefined ? {} : { branch, url }) },
    text: ({ paint, columns }) =>
      wrapLines(
        [
          ...absorbed.map(({ label, path: at, from, to }) => `${paint('done', '~')} ${plain(label)}: ${plain(at)} ${plain(said(from))} → ${plain(said(to))}`),
          ...stays.map(({ why, hint }) => `${paint('open', '?')} Left as it is: ${plain(why)}. ${plain(hint)}`),
          plain(next),
          '',
        ].join('\n'),
        columns,
      ),
  };
}

const said = (value: AbsorbedValue['to']): string => JSON.stringify(value);
