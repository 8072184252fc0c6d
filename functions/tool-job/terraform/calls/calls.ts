import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/error.ts';
import {
  initArgs,
  showArgs,
  statePullArgs,
  terraformEnvironment,
} from '../../../../shared/iac/terraform/commands/arguments.ts';
import { variableValues, withEarlyVariables } from '../../../../shared/iac/terraform/commands/variables.ts';
import { readDeclarations } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { parseStateVersion } from '../../../../shared/iac/terraform/state/state-file.ts';
import { type Json, toPlainJson } from '../../../../shared/json/json-value.ts';
import type { StateVersion, ToolFailureCause } from '../../../../shared/model/iac/tool-work.ts';
import { pathInSource } from '../../checkout/source.ts';
import { isSuccess, type ToolCall, type ToolExit } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { callFailed, collectEvents, type StreamResult } from '../output/call-result.ts';
import { type PlanDocument, readState, type StateDocument } from '../output/documents.ts';
import type { ToolDiagnostic } from '../output/events.ts';
import { canGoWithoutProviders, lockedProviders, withoutProviders } from './locked-providers.ts';
import { memoryLimitWarning, withRuntimeSettings } from './runtime-settings.ts';

export type CallOptions = Pick<ToolCall, 'readsBack' | 'environment' | 'lines' | 'mergesErrors'>;

/** Providers whose files are in place, but which the tool has not yet verified. */
interface AssumedProviders {
  readonly addresses: readonly string[];
  /**
   * Installs them after all.
   * @param errors what the tool said about them.
   * @param init the call that initialized the root, to be repeated.
   * @throws ToolFailed `init-failed`
   */
  install(errors: string, init: Parameters<Calls['call']>): Promise<void>;
}

/** Runs the tool in the root module's workspace, with the variables that each command needs. */
export interface Calls {
  /** The tool's data folder, absolute. */
  readonly data: string;
  readonly call: (args: readonly string[], more?: CallOptions) => Promise<ToolExit>;
  /** The plan files that this job has parsed, by SHA-256. `show` starts every provider, so it is not repeated. */
  readonly shown: Map<string, PlanDocument>;
  /** Runs a command that emits JSON events. */
  readonly stream: (args: readonly string[]) => Promise<StreamResult>;
  /** Makes `init` pass over these providers. */
  assumeInstalled(providers: AssumedProviders): void;
  /** Returns the state's lineage and serial, or undefined if there is no state yet. @throws ToolFailed if the state cannot be read. */
  pullState(defaultCause: ToolFailureCause): Promise<StateVersion | undefined>;
  /** The text of the state as last pulled. The first call pulls it, and the next `pullState` reuses that. @throws ToolFailed as `pullState` does. */
  pulledText(): Promise<string | undefined>;
  /** Takes this text as the result of a pull. */
  assumePulled(text: string): void;
  /** Like `pullState`, but also runs after an abort and returns undefined on failure. */
  tryPullState(): Promise<StateVersion | undefined>;
  /**
   * Reads the state. Returns undefined on failure, so that earlier results can still be reported.
   * @param fellBackFrom the failed read that this one replaces.
   */
  showState(fellBackFrom?: string): Promise<StateDocument | undefined>;
}

/** How the tool says that a provider is missing, altered, of the wrong version or unable to start. */
const providerErrors = /Required plugins are not installed|Failed to load plugin schemas|dependency\s+lock\s+file/;

/** @param dataDir `TF_DATA_DIR`, which becomes part of `path.module` in fetched modules. */
export function terraformCalls(job: StackContext, version: string, dataDir: string): Calls {
  const { work, root, run, log } = job;
  const { tool: program } = work;
  const data = resolve(root, dataDir);
  const environment = { ...terraformEnvironment(work.root), TF_DATA_DIR: dataDir };
  const varFiles = variableFiles(job);
  let assumed: AssumedProviders | undefined;
  let lastInit: Parameters<Calls['call']> = [initArgs];
  function unusedProviders([command, subcommand]: readonly string[]): readonly string[] {
    if (command === 'init') return assumed?.addresses ?? [];
    const needsNone = (command === 'workspace' || subcommand === 'pull') && canGoWithoutProviders(job);
    return needsNone ? lockedProviders(job).map(({ address }) => address) : [];
  }
  const start = (args: readonly string[], more: CallOptions): Promise<ToolExit> =>
    withRuntimeSettings(args, work.environment, async (settings) => {
      const end = await run({
        program,
        args: withEarlyVariables(args, varFiles, program, version),
        ...more,
        environment: { ...settings, ...withoutProviders(unusedProviders(args)), ...environment, ...more.environment },
      });
      if (end.end === 'timed-out' && 'GOMEMLIMIT' in settings) job.warn(memoryLimitWarning);
      return end;
    });
  /** Whether a command failed for a provider that `init` passed over, and `init` has now installed it. */
  async function reinstalled(end: ToolExit, diagnostics: readonly ToolDiagnostic[] = []): Promise<boolean> {
    const providers = assumed;
    if (providers === undefined || end.end !== 'exited' || end.exit === 0) return false;
    const errors = [end.stderr, ...diagnostics.flatMap(({ summary, detail }) => [summary, detail])].join('\n');
    if (!providerErrors.test(errors)) return false;
    assumed = undefined;
    await providers.install(errors, lastInit);
    return true;
  }
  // Only commands that write nothing are repeated. One of them comes before every apply.
  const call: Calls['call'] = async (args, more = {}) => {
    const end = await start(args, more);
    if (args[0] === 'init' && isSuccess(end)) lastInit = [args, more];
    return args[0] === 'show' && !more.readsBack && (await reinstalled(end)) ? start(args, more) : end;
  };
  const stream: Calls['stream'] = async (args) => {
    const result = await collectEvents((lines) => start(args, { lines }), log, args[0]);
    return args[0] === 'plan' && (await reinstalled(result.end, result.diagnostics)) ? stream(args) : result;
  };
  let pulled: { readonly text: string | undefined; readonly isUnused?: true } | undefined;
  async function pull(defaultCause: ToolFailureCause): Promise<string> {
    const end = await call(statePullArgs);
    if (end.end === 'exited' && end.exit !== 0) log.append(end.stderr);
    if (!isSuccess(end)) throw callFailed(end, defaultCause, `${program} state pull`);
    return end.stdout.toString('utf8');
  }
  function remember(text: string | undefined): StateVersion | undefined {
    pulled = { text };
    return parseStateVersion(text ?? '');
  }
  return {
    data,
    call,
    shown: new Map(),
    stream,
    assumeInstalled(providers) {
      assumed = providers;
    },
    pullState: async (defaultCause) => remember(pulled?.isUnused ? pulled.text : await pull(defaultCause)),
    async pulledText() {
      pulled ??= { text: await pull('plan-failed'), isUnused: true };
      return pulled.text;
    },
    assumePulled(text) {
      pulled = { text, isUnused: true };
    },
    async tryPullState() {
      const end = await call(statePullArgs, { readsBack: true });
      return remember(isSuccess(end) ? end.stdout.toString('utf8') : undefined);
    },
    async showState(fellBackFrom) {
      const end = await call(showArgs(), { readsBack: true });
      return isSuccess(end) ? orUndefined(() => readState(end.stdout, job, fellBackFrom)) : undefined;
    },
  };
}

/** A file that the line names, absolute. It is relative to the line's `path`, which under Terragrunt is not where the tool runs. */
export const lineFile = ({ source, work }: StackContext, file: string): string =>
  pathInSource(source, pathInSource(source, source, work.root.path, 'folder'), file, 'file');

/** Values go into files because any process can read another's arguments. */
export function privateJson({ folder }: StackContext, name: string, values: object): string {
  const file = join(folder, name);
  writeFileSync(file, JSON.stringify(values), { mode: 0o600 });
  return file;
}

/** The line's `var_files`, then its `variables`, which win. */
export function variableFiles(job: StackContext): string[] {
  const { work, root } = job;
  const values = variableValues(work, readDeclarations(root, work.tool));
  return [...work.root.varFiles.map((file) => lineFile(job, file)), privateJson(job, 'line.tfvars.json', values)];
}

const plannedVariables = z.object({
  variables: z.record(z.string(), z.object({ value: z.custom<Json>().optional() })),
});

/**
 * Terraform needs variables next to a saved plan only if some are ephemeral. OpenTofu also needs them to decrypt the plan, and fails if
 * `terraform.tfvars` or `TF_VAR_*` alone give another value than was planned. The last file repeats planned values, in case a secret was rotated.
 */
export function applyVariableFiles(job: StackContext, plan: Json): string[] {
  const { work, root } = job;
  const { variables } = readDeclarations(root, work.tool);
  if (work.tool !== 'tofu' && ![...variables.values()].some(({ ephemeral }) => ephemeral)) return [];
  const planned = Object.entries(plannedVariables.safeParse(plan).data?.variables ?? {})
    .filter(
      ([name, { value }]) =>
        (Object.hasOwn(work.variables, name) || typeof value === 'string') && !variables.get(name)?.ephemeral,
    )
    .map(([name, { value = null }]) => [name, toPlainJson(value)]);
  return [...variableFiles(job), privateJson(job, 'planned.tfvars.json', Object.fromEntries(planned))];
}
