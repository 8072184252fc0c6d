import {
  BatchGetBuildsCommand,
  type Build,
  type BuildPhase,
  type CodeBuildClient,
  StartBuildCommand,
  StopBuildCommand,
} from '@aws-sdk/client-codebuild';
import { retry } from '../../async/retry.ts';
import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { tokenVariable } from '../../iac/jobs/job-environment.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ToolJobDetails, ToolJobRequest, ToolJobState, ToolPurpose, ToolRunner } from '../../ports/tool-runner.ts';
import { awsRequestError, classifyAwsFailure, exceptionName } from './aws-errors.ts';
import { buildQuotas, type MachineSize } from './build-quotas.ts';

export interface CodebuildRunnerOptions {
  /** Must have SDK retries disabled. The runner retries with the same idempotency token. */
  readonly client: CodeBuildClient;
  readonly projects: Readonly<Record<ToolPurpose, string>>;
  /** Projects that replace those for one environment, by `<purpose>:<environment>`. */
  readonly ownProjects?: Readonly<Record<string, string>>;
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
}

/** CodeBuild's limits on a build timeout. */
const [minMinutes, maxMinutes] = [5, 480];
const computeTypes = {
  small: 'BUILD_GENERAL1_SMALL',
  medium: 'BUILD_GENERAL1_MEDIUM',
  large: 'BUILD_GENERAL1_LARGE',
} as const;
/** They all run at once, on a machine with two processors and a few GB of memory. */
export const jobsPerBuild = 4;
const attempts = 3;
const firstPauseMs = 500;
const permanentRefusals: ReadonlySet<string> = new Set([
  'AccessDeniedException',
  'ResourceNotFoundException',
  'InvalidInputException',
]);

/**
 * Runs tool jobs as CodeBuild builds. The job token is also the idempotency token, so a retry within five minutes returns the same build. A
 * later retry starts a second build, which finds the mailbox claimed and exits (P9).
 * @throws LockkeeperError STORE_UNREACHABLE; from `start` also PROVIDER_AGAIN (quota exhausted) and TOOL_FAILED (permanent rejection).
 */
export function codebuildRunner({ client, projects, ownProjects = {}, clock }: CodebuildRunnerOptions): ToolRunner {
  const pause = (attempt: number) => clock.sleep(firstPauseMs * 2 ** (attempt - 1));

  async function start({ token, purpose, timeoutMs, image, size, environment = '' }: ToolJobRequest): Promise<string> {
    const project = ownProjects[`${purpose}:${environment}`] ?? projects[purpose];
    const command = () =>
      new StartBuildCommand({
        projectName: project,
        idempotencyToken: token,
        environmentVariablesOverride: [{ name: tokenVariable, value: token, type: 'PLAINTEXT' }],
        timeoutInMinutesOverride: Math.min(maxMinutes, Math.max(minMinutes, Math.ceil(timeoutMs / 60_000))),
        ...(image && { imageOverride: image }),
        ...(size && { computeTypeOverride: computeTypes[size] }),
      });
    const send = async (): Promise<string> => {
      const { build } = await client.send(command());
      if (build?.id) return build.id;
      throw new Error('the response has no build id');
    };
    const isTransient = (error: unknown) => !refusalOf(project, error) && classifyAwsFailure(error) !== 'refused';
    return retry(send, { attempts, pause }, isTransient).catch((error: unknown) => {
      throw refusalOf(project, error, size) ?? awsRequestError(`starting a build of ${project}`, error);
    });
  }

  async function find(job: string): Promise<Build | undefined> {
    try {
      const { builds = [] } = await client.send(new BatchGetBuildsCommand({ ids: [job] }));
      return builds.find(({ id }) => id === job);
    } catch (error) {
      if (exceptionName(error) === 'InvalidInputException') return undefined;
      throw awsRequestError(`reading the build ${job}`, error);
    }
  }

  return {
    jobsPerBuild,
    start,
    state: async (job) => stateOf(await find(job)),
    inspect: async (job) => detailsOf(await find(job)),
    async stop(job) {
      try {
        await client.send(new StopBuildCommand({ id: job }));
      } catch (error) {
        if (['ResourceNotFoundException', 'InvalidInputException'].includes(exceptionName(error))) return;
        throw awsRequestError(`stopping the build ${job}`, error);
      }
    },
  };
}

/** Queued builds also report IN_PROGRESS. https://docs.aws.amazon.com/codebuild/latest/APIReference/API_Build.html */
function stateOf(build: Build | undefined): ToolJobState {
  switch (build?.buildStatus) {
    case 'SUCCEEDED':
      return 'succeeded';
    case 'FAILED':
    case 'FAULT':
      // A build that timed out is reported as FAILED: only its phase says TIMED_OUT.
      return failedPhase(build)?.phaseStatus === 'TIMED_OUT' ? 'timed-out' : 'failed';
    case 'STOPPED':
      return 'stopped';
    case 'TIMED_OUT':
      return 'timed-out';
    case 'IN_PROGRESS':
      return build.currentPhase === 'SUBMITTED' || build.currentPhase === 'QUEUED' ? 'queued' : 'running';
    default:
      return 'unknown';
  }
}

const failedPhase = ({ phases = [] }: Build): BuildPhase | undefined =>
  phases.find(
    ({ phaseStatus }) => phaseStatus !== undefined && phaseStatus !== 'SUCCEEDED' && phaseStatus !== 'IN_PROGRESS',
  );

function detailsOf(build: Build | undefined): ToolJobDetails {
  if (!build) return { state: 'unknown' };
  // Time spent queued does not count toward the build timeout.
  const began = build.phases?.find(({ phaseType }) => phaseType === 'QUEUED')?.endTime ?? build.startTime;
  const ms = (build.timeoutInMinutes ?? 0) * 60_000;
  return {
    state: stateOf(build),
    summary: summaryOf(build),
    token: build.environment?.environmentVariables?.find(({ name }) => name === tokenVariable)?.value,
    ...(began && ms > 0 ? { timeout: { ms, at: began.getTime() + ms } } : {}),
  };
}

/** Build logs are off, so the failed phase is the only explanation there is. */
function summaryOf(build: Build): string {
  const phase = failedPhase(build);
  const reasons = (phase?.contexts ?? []).flatMap(({ statusCode, message }) => [statusCode, message]).filter(Boolean);
  const status = `CodeBuild build ${build.id} reports ${phase?.phaseStatus ?? build.buildStatus} in phase ${phase?.phaseType ?? build.currentPhase}`;
  return sentence([status, ...reasons].join(': '));
}

function refusalOf(project: string, cause: unknown, size: MachineSize = 'small'): LockkeeperError | undefined {
  const exception = exceptionName(cause);
  const overQuota = exception === 'AccountLimitExceededException';
  if (!(cause instanceof Error) || !(overQuota || permanentRefusals.has(exception))) return undefined;
  // A quota of zero and a quota in use raise the same exception. Only the text tells them apart.
  const code = overQuota && !/more than 0\b/.test(cause.message) ? 'PROVIDER_AGAIN' : 'TOOL_FAILED';
  const advice = advised({
    verb: 'doctor',
    to: `check the ${overQuota ? `CodeBuild quota for ${buildQuotas[size].name}` : 'installation'}`,
  });
  const message = `CodeBuild refused to start a build of ${project} (${exception}): ${sentence(cause.message)}`;
  return new LockkeeperError({ code, message, ...advice, details: { provider: 'codebuild' } }, { cause });
}

const sentence = (text: string): string => text.trim().replace(/\.?$/, '.');
