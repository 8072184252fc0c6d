/**
 * Gives a unit's `dependency` blocks the outputs of upstream plans. In the job's checkout, each upstream unit gets a `remote_state` block
 * that names an assumed state, and Terragrunt reads the outputs from there.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import { blocksOf, expressionsIn, namesOf } from '../../../../shared/iac/hcl/syntax.ts';
import { terragruntEnvironment } from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { assumedState } from '../../../../shared/iac/terraform/state/assumed-state.ts';
import { canonicalJson } from '../../../../shared/json/canonical-json.ts';
import { isPlainMap, tryParseObject } from '../../../../shared/json/json-value.ts';
import type { Diagnostic } from '../../../../shared/model/iac/tool-work.ts';
import type { Assumptions, ChangedStack, UpstreamGaps } from '../../../../shared/model/iac/upstream.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { callFailed } from '../output/call-result.ts';
import { diagnosticsInText } from '../output/events.ts';
import { workspaceOf } from '../prepare/workspace.ts';
import { applyEdits, hclString } from '../upstream/edit-module.ts';
import { type AssumedState, unknownOutputs } from '../upstream/remote-states.ts';
import { isUnit } from './generate-units.ts';

export interface AssumedUnits {
  /** The inputs that come from unknown outputs. */
  readonly unknownVariables: Assumptions['unknownVariables'];
  /** The lines whose units keep today's outputs. */
  readonly today: readonly string[];
}

/**
 * @param files the checkout's configuration.
 * @throws ToolFailed `plan-failed`
 */
export async function assumeUnits(
  job: StackContext,
  { stacks }: Assumptions,
  files: readonly string[],
): Promise<AssumedUnits> {
  const units = stacks.filter(
    ({ path, next }) => path !== job.work.root.path && isUnit(join(job.source, path)) && next?.changesOutputs !== false,
  );
  const readsBackends = files
    .map((file) => readFileSync(file, 'utf8'))
    .some((text) => text.includes('read_terragrunt_config') && /\.remote_state\b/.test(text));
  const states = readsBackends ? [] : units.flatMap((unit, at) => redirectUnit(job, unit, at) ?? []);
  const today = units.map(({ line }) => line).filter((line) => !states.some((state) => state.line === line));
  return { unknownVariables: states.length > 0 ? await unknownInputs(job, states, today) : {}, today };
}

/** The assumptions for the unit's root. */
export const withUnits = (assumed: Assumptions, { unknownVariables, today }: AssumedUnits): Assumptions => ({
  ...assumed,
  unknownVariables: { ...unknownVariables, ...assumed.unknownVariables },
  hasDoubt: assumed.hasDoubt || today.length > 0,
});

export const withUnitGaps = (gaps: UpstreamGaps | undefined, { today }: AssumedUnits): UpstreamGaps => ({
  ...gaps,
  today: [...(gaps?.today ?? []), ...today],
});

/** A dependency is read in the reader's workspace, and without the settings of its own line. */
function redirectUnit(job: StackContext, { line, path, next }: ChangedStack, at: number): AssumedState | undefined {
  const workspace = workspaceOf(job);
  const unit = join(job.source, path, 'terragrunt.hcl');
  if (!next || next.hasLineBackend || next.workspace !== workspace || !existsSync(unit)) return undefined;
  const folder = join(job.folder, `unit-${at}`);
  const file = join(folder, workspace ?? '', 'terraform.tfstate');
  mkdirSync(dirname(file), { recursive: true });
  const block = `remote_state {
  backend = "local"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config = { path = ${hclString(file)}, workspace_dir = ${hclString(folder)} }
}`;
  const text = optionalText(unit);
  const body = parseHcl(unit, text);
  if (body.attributes.has('remote_state') || body.errorLine !== undefined) return undefined;
  applyEdits({ path: unit, text }, [
    ...blocksOf(body, 'remote_state').map(({ start, end }) => ({ start, end, text: '' })),
    { start: text.length, end: text.length, text: `\n${block}\n` },
  ]);
  return { line, next, file };
}

/**
 * Terragrunt has no unknown values. So it evaluates the unit twice, with different text for them, and the inputs that differ are unknown.
 * The root never sees that text, because it reads those variables as unknown.
 */
async function unknownInputs(
  job: StackContext,
  states: readonly AssumedState[],
  today: readonly string[],
): Promise<AssumedUnits['unknownVariables']> {
  const unknown = states.flatMap(({ line, next }) => unknownOutputs(next).map((name) => `${line}.${name}`));
  const marker = (reference: string): string => `lockkeeper-unknown-${unknown.indexOf(reference)}-a`;
  const render = (filler: (reference: string) => string): Promise<Record<string, unknown>> => {
    for (const { line, next, file } of states)
      writeFileSync(
        file,
        assumedState(next.outputs, (name) => filler(`${line}.${name}`)),
        { mode: 0o600 },
      );
    return renderUnit(job, unknown, today);
  };
  const { inputs, dependency: _first, ...first } = await render(marker);
  if (unknown.length === 0) return {};
  const { inputs: others, dependency: _second, ...second } = await render(() => 'Z9:Z9/Z9.Z9_Z9-Z9-Z9-Z9-Z9');
  const sourcesOf = (value: unknown): string[] => {
    const found = unknown.filter((reference) => canonicalJson(value).includes(marker(reference)));
    return found.length > 0 ? found : unknown;
  };
  if (canonicalJson(first) !== canonicalJson(second))
    throw new ToolFailed({
      cause: 'plan-failed',
      message: 'The unit needs an unknown output for more than its inputs.',
      gaps: { unknown: sourcesOf(first) },
    });
  const [one, other] = [isPlainMap(inputs) ? inputs : {}, isPlainMap(others) ? others : {}];
  const differing = Object.keys({ ...one, ...other }).filter(
    (name) =>
      !Object.hasOwn(job.work.variables, name) &&
      canonicalJson(one[name] ?? null) !== canonicalJson(other[name] ?? null),
  );
  return Object.fromEntries(differing.map((name) => [name, sourcesOf(one[name] ?? null)]));
}

async function renderUnit(
  job: StackContext,
  unknown: readonly string[],
  today: readonly string[],
): Promise<Record<string, unknown>> {
  const { run, log } = job;
  const end = await run({ program: 'terragrunt', args: ['render', '--json'], environment: terragruntEnvironment });
  // `run_cmd` may print before the document.
  const rendered = isSuccess(end) && tryParseObject(end.stdout.toString('utf8').trimEnd().split('\n').at(-1) ?? '');
  // After an error in `inputs`, it renders them empty and exits with 0.
  if (rendered && !diagnosticsInText(end.stderr).length) return rendered;
  if (end.end === 'exited') log.append(end.stderr);
  const { failure } = callFailed(end, 'plan-failed', 'terragrunt render', [], log);
  const diagnostics = failure.diagnostics.map(withReference);
  const lacksOutput = today.length === 0 && diagnostics.some(({ address }) => address?.startsWith('dependency.'));
  throw new ToolFailed({
    ...failure,
    diagnostics,
    ...(lacksOutput ? { isCertain: true } : { gaps: { unknown, today } }),
  });
}

/** Names the dependency whose outputs lack the attribute. */
function withReference(error: Diagnostic): Diagnostic {
  const { file, path } = error;
  if (file === undefined || path === undefined) return error;
  const names = expressionsIn(parseHcl(file, optionalText(file)))
    .map(namesOf)
    .find(([root, , part, name]) => root === 'dependency' && part === 'outputs' && name === path);
  return names ? { ...error, address: names.slice(0, 2).join('.') } : error;
}
