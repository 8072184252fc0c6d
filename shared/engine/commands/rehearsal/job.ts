/** Runs the command on its copy. The job is a plan's: it has no role, and its record is on the run's line. */

import { definedFields } from '../../../json/defined-fields.ts';
import type { CommandWork } from '../../../model/iac/command-work.ts';
import { limitUnderRole } from '../../../model/iac/role-time-limit.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { CommandSettings } from '../../../model/run/lines/command-job.ts';
import type { RehearsalRecord } from '../../../model/run/lines/rehearsal.ts';
import { deriveCacheKey } from '../../stacks/job/cache-key.ts';
import { runForPlan, type ToolRunStatus } from '../../stacks/job/run.ts';
import { buildWork, describe, type EndedCommand, outputsOf } from '../job.ts';
import type { CommandValues } from '../records/values.ts';
import type { RehearsalContext } from './context.ts';
import { openLogins } from './copy.ts';
import { connectionsOf, givenVariables, isComplete } from './source.ts';
import { type RehearsalVariables, rehearsalVariables } from './variables.ts';

export interface EndedRehearsal extends EndedCommand, Pick<RehearsalVariables, 'withheld'> {
  readonly is: 'ended';
}

const settingsOf = ({ line }: RehearsalContext): CommandSettings => commandSettingsOf(line.spec) as CommandSettings;

/** That of the real run, so that a migration which would exceed it fails here. */
export const limitOf = (job: RehearsalContext): ReturnType<typeof limitUnderRole> =>
  limitUnderRole(settingsOf(job).role, settingsOf(job).timeLimitMs);

/** Starts, polls or stops the job (P9). */
export async function runOnCopy(
  job: RehearsalContext,
  command: CommandLine,
  record: RehearsalRecord,
  ends: boolean,
): Promise<{ readonly later: number } | EndedRehearsal> {
  const { image, size } = settingsOf(job);
  const logins = openLogins(job, record);
  const sources = connectionsOf(job)
    .filter(isComplete)
    .filter(({ variable }) => variable in logins);
  const isSecret = (text: string): boolean => job.ports.redactor.contains(text);
  const { variables, withheld } = rehearsalVariables(givenVariables(job), sources, logins, isSecret);
  const passwords = Object.values(logins).map(({ password }) => password);
  const ran = await runForPlan(job, job.line, {
    purpose: 'plan',
    stack: 'command rehearsal',
    ...limitOf(job),
    machine: definedFields({ image, size }),
    work: () => workOnCopy(job, command, variables, passwords),
    ends,
    approved: false,
  });
  return 'later' in ran ? ran : { is: 'ended', ...(await describe(job, labelled(ran))), withheld };
}

/** The run later lists this output beside that of the real job. */
function labelled(ran: Exclude<ToolRunStatus, { later: number }>): typeof ran {
  if (!('outcome' in ran)) return ran;
  const toolOutput = `Rehearsal on a copy of the database\n${ran.outcome.toolOutput}`;
  return { ...ran, outcome: { ...ran.outcome, toolOutput } };
}

async function workOnCopy(
  job: RehearsalContext,
  { path, setup, run: text, connectsTo, migrations }: CommandLine,
  variables: CommandValues,
  passwords: readonly string[],
): Promise<CommandWork> {
  const { ports, run } = job;
  const request = { source: run.commit, path, setup, text, variables, connectsTo, migrations };
  // The outputs are discarded, but the job must know which of them to mask.
  // mutation-point: rehearsal.no-role
  const work = await buildWork(job, { ...request, outputs: outputsOf(job) }, undefined, limitOf(job).timeLimitMs);
  return {
    ...work,
    do: 'plan',
    mask: [...work.mask, ...passwords],
    // mutation-point: rehearsal.cache-key
    cacheKey: deriveCacheKey(ports.keys.sealing, run, 'rehearsal', ports.clock.now()),
  };
}
