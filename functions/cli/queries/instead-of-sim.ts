/** Says what to try if `--sim` had nothing to show, as in a repository that has only Terraform roots. */

import { registry } from '../../../shared/adapters/registry.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import { orUndefined } from '../../../shared/errors/error.ts';
import { defaultTools } from '../../../shared/iac/stack-tools.ts';
import { stackOpOf } from '../../../shared/model/op/line-kind.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { CommandResult } from '../../queries/result.ts';
import { readPlanFile } from '../checkout/project/plan-file.ts';

const titles = defaultTools().map(({ reference }) => reference.title);

const forStacks =
  `--sim cannot run ${titles.slice(0, -1).join(', ')} or ${titles.at(-1)}. For a simulated release with an approval and drift, follow Lockkeeper’s tutorial (docs/tutorial.md). ` +
  'To see what your own stacks would change, merge lockkeeper.yaml and plan them with your credentials. This changes nothing:';

/** Adds a command to the text, and to the JSON as `tryInstead`. */
export function withAdviceInsteadOfSim(result: CommandResult, report: RunReport, cwd: string): CommandResult {
  const plan = orUndefined(() => readPlanFile(cwd, report.plan.path).plan);
  const linesIn = (name: string) =>
    plan?.lines.filter(({ environments }) => environments?.includes(name) ?? true) ?? [];
  const environment = [report.environment, ...(plan?.environments ?? [])].find((name) => linesIn(name).length > 0);
  if (environment === undefined) return result;
  const hasStacks = linesIn(environment).some(({ adapter, op }) => stackOpOf(registry.find(adapter, op)) !== undefined);
  if (!hasStacks && environment === report.environment) return result;
  const pullRequest = environment === report.environment ? report.pullRequest : undefined;
  const command = commandOf(
    { verb: 'plan' },
    {
      environment,
      pullRequest,
      plan: report.plan.path,
      sim: !hasStacks,
    },
  );
  const advice = hasStacks ? forStacks : `The plan has lines for ${plain(environment)}:`;
  return {
    ...result,
    document: { ...result.document, tryInstead: command },
    text: (screen) => `${result.text(screen)}\n${wrapLines(advice, screen.columns)}\n  ${plain(command)}\n`,
  };
}
