import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { byOwnBlock, excludeIn, excludes, exclusionOf } from '../../../../shared/iac/terraform/commands/exclusion.ts';
import {
  debugEnvironment,
  engineOutput,
  readDebugLog,
  terragruntArgs,
  terragruntEnvironment,
  terragruntVersionIn,
  type Unit,
  unitIn,
} from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { outputsOfState } from '../../../../shared/iac/terraform/plan/outputs.ts';
import { hasWrites } from '../../../../shared/iac/values/compare-changes.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackOutput, StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess, type RunTool, type ToolExit } from '../../process/run-tool.ts';
import type { PlanToApply, StackContext, StackDriver } from '../../stack/driver.ts';
import { provideRepository } from '../../stack/git-folder.ts';
import { stackJob } from '../../stack/stack-job.ts';
import { validateVersion } from '../../stack/validate.ts';
import { terraformDriver } from '../driver.ts';
import { supportFor } from '../job.ts';
import { callFailed } from '../output/call-result.ts';
import { type AssumedUnits, assumeUnits, withUnitGaps, withUnits } from './assume-units.ts';
import { checkArguments, droppedVariables } from './extra-arguments.ts';
import { isUnit, listUnits, unitGenerator } from './generate-units.ts';
import { configurationFiles, removeMockOutputs } from './remove-mocks.ts';

export const terragruntJob = stackJob({ ...supportFor(terragruntDriver), generator: unitGenerator });

/** One Terragrunt unit: the Terraform driver, with every command sent through `terragrunt run`. */
export function terragruntDriver(job: StackContext): StackDriver {
  let engine: StackDriver;
  let unit: Unit;
  let units: AssumedUnits | undefined;
  let hadMocks = false;
  let hasArguments = false;
  const explain = (error: unknown): Promise<never> =>
    Promise.reject(withTargetsRefused(hadMocks ? withMocksNamed(error, job) : error, job));
  async function prepare(approved?: PlanToApply): Promise<void> {
    if (!isUnit(job.root))
      throw new ToolFailed({
        cause: 'source-unusable',
        message: `There is no terragrunt.hcl in ${job.work.root.path}. Set \`path\` to a single Terragrunt unit.`,
      });
    provideRepository(job.source);
    const files = configurationFiles(job.source);
    // A destroy writes no input, and may need mocks once its dependency is gone.
    hadMocks = !job.work.destroys && removeMockOutputs(files);
    units = job.work.assumes && (await assumeUnits(job, job.work.assumes, files));
    await rejectExcludedUnit(job, files);
    hasArguments = files.some((file) => readFileSync(file, 'utf8').includes('extra_arguments'));
    unit = await readUnit(job);
    engine = terraformDriver(engineContext(job, unit, units));
    await engine.version();
    await engine.prepare(approved);
  }
  async function plan(version: string): Promise<StackPlan> {
    const created = await engine.plan(version).catch(explain);
    const isScan = job.work.drift && !job.work.lock;
    if (hasArguments && hasWrites(created.changes) && !isScan)
      await checkArguments(job, unit).catch(async (error: unknown) => {
        await engine.discard?.();
        throw error;
      });
    return units ? { ...created, gaps: withUnitGaps(created.gaps, units) } : created;
  }
  return {
    async version() {
      const end = await job.run({ program: 'terragrunt', args: ['--version'], describesProgram: true });
      if (!isSuccess(end)) throw callFailed(end, 'tool-missing', 'terragrunt --version');
      const found = terragruntVersionIn(end.stdout.toString('utf8'));
      return found === undefined && job.work.version === undefined ? 'unknown' : validateVersion(job, found);
    },
    prepare: (approved) => prepare(approved).catch(explain),
    readState: () => engine.readState(),
    discard: async () => engine.discard?.(),
    plan,
    apply: (plan) => engine.apply(plan),
    leaveAsIs: (plan) => engine.leaveAsIs(plan),
  };
}

/** Someone who names a resource expects a change, so an exclusion must not pass as `unchanged`. */
function withTargetsRefused(error: unknown, { work }: StackContext): unknown {
  const isNamed = (work.targeting?.target ?? work.targeting?.replace) !== undefined;
  if (!isNamed || !(error instanceof ToolFailed) || error.failure.cause !== 'excluded') return error;
  const message = `The unit ${work.root.path} is excluded ${error.message}, so no resource can be targeted or replaced.`;
  return new ToolFailed({ cause: 'target-missing', message });
}

/** A failure whose message already explains that mock outputs are never applied. */
class MocksRefused extends ToolFailed {}

/** Adds that mock outputs were removed, because Terragrunt then reports only a missing output. */
function withMocksNamed(error: unknown, { work, log }: StackContext): unknown {
  const isMissing = /Unsupported attribute|Invalid index|No value for required variable|mock outputs provided/.test(
    log.text(),
  );
  if (
    !(error instanceof ToolFailed) ||
    !isMissing ||
    error instanceof MocksRefused ||
    error.failure.isCertain ||
    error.failure.cause === 'excluded'
  )
    return error;
  const advice = `If ${work.root.path} reads an output of a dependency, check the output's name, and that \`depends_on\` names the dependency's line: mock_outputs are never applied.`;
  return new ToolFailed({ ...error.failure, message: `${error.message} ${advice}` });
}

/** Also masks the sensitive outputs of the unit's dependencies. */
async function readUnit(job: StackContext): Promise<Unit> {
  const { run, log } = job;
  const ran = await run({
    program: 'terragrunt',
    args: ['info', 'print'],
    environment: debugEnvironment,
    keepsErrors: true,
  });
  const { visible, failure, secrets } = readDebugLog(ran.end === 'exited' ? ran.stderr : '');
  const end = ran.end === 'exited' ? { ...ran, stderr: visible } : ran;
  log.addSecret(secrets);
  log.append(visible);
  const unit = isSuccess(end) ? unitIn(end.stdout.toString('utf8')) : undefined;
  if (unit === undefined) throw callFailed(end, 'init-failed', 'terragrunt info print');
  if (failure !== undefined && !unit.folder.includes('.terragrunt-cache')) rejectUnevaluatedUnit(job, end, failure);
  return unit;
}

function engineContext(job: StackContext, unit: Unit, units: AssumedUnits | undefined): StackContext {
  const { version: _ofTerragrunt, assumes, ...work } = job.work;
  return {
    ...job,
    root: unit.folder,
    work: { ...work, tool: unit.engine, ...(assumes && units && { assumes: withUnits(assumes, units) }) },
    run: throughTerragrunt(job, unit.folder),
    runsScripts: true,
    droppedVariables: () => droppedVariables(job, unit),
  };
}

/** If it cannot evaluate the unit, `info print` exits 0 with the unit's own folder, and gives the reason only in its debug log. */
function rejectUnevaluatedUnit({ work, log }: StackContext, printed: ToolExit, reason: string): never {
  log.append(reason);
  if (!reason.includes('detected no outputs'))
    throw callFailed(printed, 'init-failed', `Reading the Terragrunt configuration of ${work.root.path}`);
  throw new MocksRefused({
    cause: 'plan-failed',
    message: `A dependency of ${work.root.path} has no outputs yet, and mock_outputs are never applied. ${applyFirst}`,
  });
}

const applyFirst = 'Apply the dependency first, or name its line in `depends_on`.';

function throughTerragrunt({ run, root, work, log }: StackContext, folder: string): RunTool {
  return async (call) => {
    const end = await run({
      ...call,
      // The unit chooses its engine.
      describesProgram: false,
      program: 'terragrunt',
      args: terragruntArgs(call.args),
      environment: { ...call.environment, ...terragruntEnvironment },
    });
    if (end.end !== 'exited') return end;
    // With `no_run`, a block can also list a command such as `init` or `show`. Terragrunt then exits 0 without output.
    const skipped = [...end.stderr.matchAll(/Early exit in terragrunt unit (.+) due to exclude block/g)];
    if (!call.readsBack && skipped.some(([, path = '']) => resolve(root, path) === folder))
      throw unitExcluded(byOwnBlock);
    if (call.args[0] === 'version' && end.exit !== 0) {
      log.append(end.stderr);
      throw callFailed(end, 'init-failed', 'terragrunt run');
    }
    // With its mocks removed, a dependency without outputs would leave inputs at their defaults.
    if (call.args[0] === 'plan' && !work.destroys && end.stderr.includes('mock outputs provided'))
      throw new MocksRefused({
        cause: 'plan-failed',
        message: `The plan of ${work.root.path} uses mock_outputs of a dependency. ${applyFirst}`,
      });
    return { ...end, stdout: engineOutput(call.args, end.stdout) };
  };
}

/** @param why completes "The unit is excluded". */
const unitExcluded = (why: string, outputs: Readonly<Record<string, StackOutput>> = {}): ToolFailed =>
  new ToolFailed({ cause: 'excluded', message: why, planned: { changes: [], drift: [], outputs, version: '' } });

/**
 * Ends the job before the engine runs. A destroy is a plan and an apply too, so each of the three actions prevents it.
 * Starts no process if the checkout has no `exclude` block.
 * @param files the checkout's configuration.
 * @throws ToolFailed `excluded`, `init-failed`
 */
async function rejectExcludedUnit(job: StackContext, files: readonly string[]): Promise<void> {
  const { source, root, run, work, log } = job;
  const texts = files.map((file) => readFileSync(file, 'utf8')).filter((text) => /\bexclude"?\s*[{:]/.test(text));
  if (texts.length === 0) return;
  const actions = ['plan', 'apply', ...(work.destroys ? ['destroy'] : [])];
  const reachesOthers = texts.some((text) => /\bexclude_dependencies"?\s*[=:](?!\s*false\b)/.test(text));
  const [folder, path] = reachesOthers ? [source, relative(source, root) || '.'] : [root, '.'];
  const found = await listUnits(run, log, folder);
  const listed = found.find((unit) => unit.path === path)?.exclude;
  // `find` leaves out a block whose condition reads a dependency's output.
  const needsState = !listed && texts.some((text) => /\bif"?\s*[=:].*\bdependency\./.test(text));
  const own = { exclude: needsState ? await renderedExclude(job) : listed };
  const why = excludes(own, actions) ? byOwnBlock : exclusionOf(found, path, actions);
  if (why === undefined) return;
  const isRead = (work.outputs?.named.length ?? 0) > 0 && !excludes(own, ['output']);
  throw unitExcluded(log.mask(why), isRead ? await recordedOutputs(job) : {});
}

async function renderedExclude({ run }: StackContext): Promise<ReturnType<typeof excludeIn>> {
  const end = await run({ program: 'terragrunt', args: ['render', '--json'], environment: terragruntEnvironment });
  return isSuccess(end) ? excludeIn(end.stdout.toString('utf8')) : undefined;
}

/** What a `dependency` block would read. Empty if the line selects its state in a way that the unit does not know. */
async function recordedOutputs({ run, work, log }: StackContext): Promise<Record<string, StackOutput>> {
  if (work.backendConfig?.length || work.root.stack !== undefined) return {};
  const args = terragruntArgs(['output', '-json']);
  const end = await run({ program: 'terragrunt', args, environment: terragruntEnvironment });
  const printed = isSuccess(end)
    ? end.stdout
        .toString('utf8')
        .match(/^\{\n[\s\S]*?\n\}/gm)
        ?.at(-1)
    : undefined;
  if (printed === undefined) return {};
  const outputs = outputsOfState(parseJson(inputBytes(Buffer.from(`{"values":{"outputs":${printed}}}`))));
  for (const { value, sensitive } of Object.values(outputs)) if (sensitive) log.addSecret(value);
  return outputs;
}
