/** Decides whether the readers of a job's log or a check may see the end of a failed command's output. */

import type { Advice } from '../../errors/advice.ts';
import { commandSettingsOf } from '../../model/kinds/command.ts';
import type { CommandJobRecord } from '../../model/run/lines/command-job.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { protectedIn } from '../../model/run/run-settings.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { outputEnd } from '../../redact/output-end.ts';
import { storeShownOutput } from '../../store/runs/lines/shown-output.ts';
import type { LeasedLine } from '../../store/tool-jobs/record-stores.ts';
import { toolOutputStep } from '../stacks/job/diagnostics.ts';
import type { StackContext } from '../stacks/job/job.ts';
import { requireToolPorts } from '../stacks/job/job.ts';

type Offer = Pick<CommandJobRecord, 'shownOutput'> & { readonly advice: Advice };

/** Stores the end of the output if the policy shows it. The advice says where to read it. */
export async function offerOutput({ ports, run, line }: StackContext & LeasedLine, output: string): Promise<Offer> {
  const read = toolOutputStep(run.id, line.spec.id);
  if (isAlwaysHidden(run)) return { advice: [read] };
  const where = 'on the check or in the CI job’s log';
  if (commandSettingsOf(line.spec)?.failureOutput !== 'shown') {
    const setting = `\`environments.${run.environment}.commands.failure_output: shown\``;
    return {
      advice: [{ ...read, note: `To see its end ${where}, set ${setting} in lockkeeper.yaml on the default branch.` }],
    };
  }
  const rows = outputEnd(output, (text) => ports.redactor.maskOutput(text));
  const shownOutput = await storeShownOutput(
    requireToolPorts(ports),
    `${run.id}/${line.spec.id}/${ports.ids.fresh()}`,
    rows,
  );
  return { advice: [`The end of the output is shown ${where}.`, read], shownOutput };
}

const isAlwaysHidden = (run: Run): boolean =>
  [alwaysProtected, ...(run.settings.protectedEnvironments ?? [])].includes(run.environment) ||
  protectedIn(run.settings).length > 0 ||
  traitsOf(run).hasReadOnlyAccess;
