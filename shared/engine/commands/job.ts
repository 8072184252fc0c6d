/** Runs a command in a tool job, and describes how it ended. */

import { type Advice, advised } from '../../errors/advice.ts';
import { type Problem, RetryLater } from '../../errors/error.ts';
import { unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { CommandText, CommandWork } from '../../model/iac/command-work.ts';
import type { EncryptedArtifact } from '../../model/iac/encrypted-artifact.ts';
import { limitUnderRole, roleTimeLimitMs } from '../../model/iac/role-time-limit.ts';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import type { FailedMigrations } from '../../model/iac/tool-work.ts';
import { commandSettingsOf } from '../../model/kinds/command.ts';
import { type CommandOutcome, outcomeOf } from '../../model/ledger/command-entry.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import type { CommandJobRecord, CommandSettings } from '../../model/run/lines/command-job.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isCancelled, type Run } from '../../model/run/run.ts';
import { protectedIn } from '../../model/run/run-settings.ts';
import type { PostgresError } from '../../model/schema/postgres-error.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { outputEnd } from '../../redact/output-end.ts';
import { storeShownOutput } from '../../store/runs/lines/shown-output.ts';
import type { LeasedLine } from '../../store/tool-jobs/record-stores.ts';
import { stopRecordedJobs } from '../../store/tool-jobs/stop-recorded-jobs.ts';
import { deriveCacheKey } from '../stacks/job/cache-key.ts';
import { requireToolPorts, type StackContext, type StackRequest } from '../stacks/job/job.ts';
import { toolOutputStep } from '../stacks/job/problem.ts';
import { storeToolOutput } from '../stacks/job/result.ts';
import { assumeRole } from '../stacks/job/role-access.ts';
import { runUnderLease, type ToolRunStatus, withholdInput } from '../stacks/job/run.ts';
import { reportedSchema } from './databases/reported-schema.ts';
import type { CommandContext } from './records/context.ts';
import type { CommandValues } from './records/values.ts';
import type { Written } from './teardown/teardowns.ts';

export interface CommandRequest {
  /** Tells this job's record from that of other work in the line. */
  readonly name: 'run' | `destroy${string}`;
  /** Names its files in the run's `sources`. */
  readonly source: string;
  readonly path: string;
  readonly setup: CommandText | undefined;
  readonly text: CommandText;
  /** By parameter path, such as `env.DATABASE_URL`. */
  readonly variables: CommandValues;
  readonly connectsTo?: CommandWork['connectsTo'];
  readonly migrations?: CommandWork['migrations'];
  readonly outputs: CommandWork['outputs'];
  readonly repeatable: boolean;
  readonly obstacle: StackRequest['obstacle'];
}

export interface EndedCommand {
  readonly outcome: CommandOutcome | 'not-run';
  readonly record: ToolRecord | undefined;
  readonly outputs: Written;
  /** Why it did not succeed. Never quotes the command's output, which not everyone may read. */
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[] | undefined;
  readonly unrecorded?: readonly string[] | undefined;
  readonly lagging?: readonly string[] | undefined;
  readonly recordedEarlier?: readonly string[] | undefined;
  readonly failed?: FailedMigrations | undefined;
  readonly postgres?: PostgresError | undefined;
  readonly unconnected?: true | undefined;
  readonly stored: CommandJobRecord;
}

/** Stops a job that an earlier run left open. @throws RetryLater if there was one, so the ledger is read again. */
export async function stopEarlierJob({
  ports,
  scope,
  lease,
  ledger,
}: Pick<StackContext & LeasedLine, 'ports' | 'scope' | 'lease' | 'ledger'>): Promise<void> {
  if (!isJobOpen(ledger.external)) return;
  await stopRecordedJobs(ports, scope, lease.fence, [ledger]);
  throw new RetryLater(`an earlier job of line ${ledger.line} was stopped`, 0);
}

export const outputsOf = ({ op, line }: Pick<CommandContext, 'op' | 'line'>): CommandWork['outputs'] =>
  Object.fromEntries(
    Object.entries(declaredOutputs(op, line.spec.params)).map(([name, one]) => [
      name,
      { sensitive: one.sensitive === true },
    ]),
  );

/** Starts or polls the job (P9). */
export async function runCommand(
  job: StackContext & LeasedLine,
  request: CommandRequest,
): Promise<{ readonly later: number } | EndedCommand> {
  const { role, timeLimitMs, image, size } = commandSettingsOf(job.line.spec) as CommandSettings;
  const limit = limitUnderRole(role, timeLimitMs);
  const asked: StackRequest = {
    purpose: 'apply',
    stack: `command ${request.name}`,
    ...limit,
    machine: definedFields({ image, size }),
    work: () => buildWork(job, request, role, limit.timeLimitMs),
    ends: isCancelled(job.run),
    approved: true,
    repeatable: request.repeatable,
    obstacle: request.obstacle,
  };
  try {
    const ran = await runUnderLease(job, job, asked);
    return 'later' in ran ? ran : await describe(job, ran);
  } catch (error) {
    const record = job.ledger.external;
    const { problem } = await withholdInput(job.ports, record, error);
    return { outcome: record?.after?.crashed ? 'unknown' : 'not-run', record, outputs: undefined, problem, stored: {} };
  }
}

export async function buildWork(
  job: StackContext,
  {
    source,
    path,
    setup,
    text,
    variables,
    connectsTo,
    migrations,
    outputs,
  }: Omit<CommandRequest, 'name' | 'repeatable' | 'obstacle'>,
  role: string | undefined,
  timeoutMs: number,
): Promise<CommandWork> {
  const { ports, run } = job;
  const credentials = await assumeRole(job, role);
  const under = (param: string): Record<string, string> =>
    Object.fromEntries(
      Object.entries(variables).flatMap(([name, { value }]) =>
        name.startsWith(`${param}.`) ? [[name.slice(param.length + 1), value]] : [],
      ),
    );
  const secrets = Object.values(variables).filter(
    ({ value, sensitive }) => sensitive || ports.redactor.contains(value),
  );
  // mutation-point: command.setup-environment
  const setupEnvironment = under('setup_env');
  return {
    format: 1,
    tool: 'command',
    do: 'run',
    root: { path },
    source: unwrapObjectKey(ports.keys, run.settings.sources?.[source] as EncryptedArtifact),
    variables: {},
    secretVariables: [],
    environment: {},
    ...(setup !== undefined && { setup: { text: setup, environment: setupEnvironment } }),
    command: { text, environment: { ...under('env'), ...credentials } },
    ...definedFields({ connectsTo, migrations }),
    outputs,
    mask: [...secrets.map(({ value }) => value), ...Object.values(credentials)],
    cacheKey: deriveCacheKey(ports.keys.sealing, run, 'apply', ports.clock.now()),
    timeoutMs,
  };
}

type Ended = Exclude<ToolRunStatus, { later: number }>;

type LineContext = StackContext & Pick<LeasedLine, 'line'>;

export async function describe(job: LineContext, ran: Ended): Promise<EndedCommand> {
  const { ports, run, line } = job;
  const { record } = ran;
  const found = 'outcome' in ran ? ran.outcome : undefined;
  const warnings = found?.warnings?.map(({ code, message }) => ({
    code,
    message: `Line ${line.spec.id}: ${ports.redactor.mask(message)}`,
  }));
  const stored = {
    ...(found?.toolOutput && {
      toolOutput: await storeToolOutput(ports, { run: run.id, line: line.spec.id }, found.toolOutput),
    }),
    ...definedFields({ schema: reportedSchema(found, record, ports.redactor) }),
  };
  if (found?.did === 'applied') {
    const { outputs, unrecorded, lagging, recordedEarlier } = found;
    return { outcome: 'succeeded', record, outputs, stored, warnings, unrecorded, lagging, recordedEarlier };
  }
  const failure = found?.did === 'failed' ? found : undefined;
  const cause = failure?.cause ?? ('lost' in ran ? ran.lost : 'gone');
  const reached = outcomeOf(cause);
  const what = failure?.message ?? (lostTexts[cause] as string);
  const message = [what, ran.summary, cause === 'timed-out' && limitAdvice(ran)].filter(Boolean).join(' ');
  const offer = found?.toolOutput ? await offerOutput(job, found.toolOutput) : undefined;
  const problem: Problem = {
    code: cause === 'source-unusable' ? 'SOURCE_UNUSABLE' : 'COMMAND_FAILED',
    message: ports.redactor.mask(message),
    ...advised(...(offer?.advice ?? ran.next ?? [])),
    details: { cause, ...definedFields({ postgres: ports.redactor.maskJson(failure?.postgres) }) },
  };
  return {
    outcome: reached === 'not-run' && record?.after?.crashed ? 'unknown' : reached,
    record,
    outputs: failure?.outputs,
    // The job that crashed before this one may have applied any migration.
    ...(!record?.after?.crashed && {
      failed: failure?.migrations,
      recordedEarlier: failure?.migrations?.recordedEarlier,
    }),
    problem,
    postgres: failure?.postgres,
    unconnected: failure?.unconnected,
    warnings,
    stored: { ...stored, ...definedFields({ shownOutput: offer?.shownOutput }) },
  };
}

const lostTexts: Readonly<Record<string, string>> = {
  'not-begun': 'The command could not be started.',
  'timed-out': 'The command timed out and was killed.',
  stopped: 'The command was stopped.',
  gone: 'The command’s job ended without a result.',
};

function limitAdvice({ cappedAtMs, roleLimited }: Ended): string {
  if (cappedAtMs !== undefined) return `CodeBuild limits builds to ${cappedAtMs / 60_000} minutes in this account.`;
  return roleLimited
    ? `Under a role the limit is ${roleTimeLimitMs / 60_000} minutes.`
    : 'The policy’s `commands.time_limit` sets the limit.';
}

type Offer = Pick<CommandJobRecord, 'shownOutput'> & { readonly advice: Advice };

/**
 * Decides whether the readers of a job's log or a check may see the end of a failed command's output.
 * Stores the end of the output if the policy shows it. The advice says where to read it.
 */
async function offerOutput({ ports, run, line }: LineContext, output: string): Promise<Offer> {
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
