import { applyRules } from '../../../approvals/rules/apply-rules.ts';
import { firstAction } from '../../../approvals/rules/first-action.ts';
import { opsOf } from '../../../approvals/rules/line-facts.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { LineFacts } from '../../../model/approval/plan-facts.ts';
import type { Ruling } from '../../../model/approval/ruling.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { runScope } from '../../../model/run/run-scope.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import { renderForeseenDenials } from '../../../render/github/denial-comment.ts';
import { showDenial } from '../../../reporting/publish/github/denial-comment.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { isoNow } from '../../../time/timestamps.ts';

/**
 * Applies the rules to a merge that the policy does not let Lockkeeper plan, and comments on the pull request if they deny it. Only new
 * lines can be judged.
 * @param whyUnplanned the reason to give for a line that no rule denies yet.
 */
export async function foreseeDenials(
  ports: Ports,
  run: NewRun,
  policy: Policy,
  lines: readonly ActiveLine[],
  whyUnplanned: (line: ActiveLine) => string,
): Promise<Ruling | undefined> {
  const { environment, scope, plan, commit } = run;
  if (!environmentPolicy(policy, environment).rules) return undefined;
  const [ledger, ids] = [await readLedger(ports.table, runScope(run)), new Set(lines.map(({ id }) => id))];
  const factsOf = (line: ActiveLine): LineFacts => ({
    environments: [environment],
    ops: opsOf(line),
    unplanned: whyUnplanned(line),
    // With several plans, a line can come from another one.
    ...(policy.plans.length === 1 && definedFields({ firstAction: firstAction(ports.registry, line, ids, ledger) })),
  });
  const document = {
    environment,
    scope,
    lines: lines.map(({ id, adapter, op }) => ({ id, adapter, op, effects: [] })),
  };
  const ruling = applyRules(
    ports.registry,
    policy,
    document,
    Object.fromEntries(lines.map((line) => [line.id, factsOf(line)])),
  );
  const section = renderForeseenDenials(plan.name, environment, commit, ports.redactor.maskJson(ruling.denials));
  const at = isoNow(ports.clock);
  await showDenial(ports, run, section, { run: commit, startedAt: at, progress: 0, at }, ruling.verdict === 'deny');
  return ruling;
}
