import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '../../../shared/iac/definition/program.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import type { ConftestPolicy } from '../../../shared/model/config/policy.ts';
import {
  type ConftestResult,
  type ConftestWork,
  type Finding,
  notEvaluated,
  planInputPath,
  stackInputPath,
} from '../../../shared/model/iac/conftest-work.ts';
import { messageRuleAdvice, type RegoFile, singleValueRules } from '../../../shared/model/iac/rego-heads.ts';
import { defaultConftestVersion } from '../../../shared/policy/schema/conftest.ts';
import type { JobContext, JobDriver } from '../driver/driver.ts';
import { maskOfPlan, onlyWords, unpackPlanJson, wordsIn } from '../process/plan-json.ts';
import type { ToolExit } from '../process/run-tool.ts';
import { capabilities } from './capabilities.ts';
import { findingsIn, parseResults, strictestFindings, whyNoRules } from './results.ts';

export const conftestProgram: Program = {
  name: 'conftest',
  defaultVersion: defaultConftestVersion,
  release: (version, { github }) => ({
    folder: `${github}/open-policy-agent/conftest/releases/download/v${version}`,
    archive: `conftest_${version}_Linux_x86_64.tar.gz`,
    checksums: 'checksums.txt',
    packed: 'flat-tar.gz',
  }),
};

interface Input {
  readonly path: string;
  readonly line?: string;
  /** The policies have a rule whose result Conftest may ignore. */
  readonly hasProbe?: boolean;
  /** Set if the input has secrets. */
  readonly mask?: (text: string) => string;
}

/** Evaluates each plan in a process of its own, so that one that fails cannot hide the denials of another. */
export const conftestJob: JobDriver<ConftestWork> = {
  async run(job): Promise<ConftestResult> {
    const { files } = await job.checkOut();
    await job.install?.(conftestProgram, job.work.settings.version);
    writeFileSync(capabilitiesFile(job), JSON.stringify(capabilities));
    const written = [...files.values()]
      .filter(({ path }) => !path.endsWith('.tfplan.json'))
      .flatMap(({ path, body }) => wordsIn(`${path} ${Buffer.from(body)}`.replace(/\\[nt]|%[a-z]/g, ' ')));
    const policies = [...files.values()].filter(({ path }) => path.endsWith('.rego'));
    const probe = probePolicy(
      policies.map(({ path, body }) => ({ path, text: Buffer.from(body).toString() })),
      job.work.settings,
    );
    if (probe) writeFileSync(probeFile(job), probe);
    const hasProbe = probe !== undefined;
    const findings = [await evaluate(job, { path: planInputPath, hasProbe })];
    for (const line of job.work.stacks) {
      const input = openStackInput(job, line, written);
      findings.push(
        input ? await evaluate(job, { ...input, hasProbe }) : [notEvaluated('the stack’s plan cannot be read', line)],
      );
    }
    // An error in the policies is the same for every input, and is reported once.
    const common = new Set(findings[0]?.filter(({ rule }) => rule === undefined).map(({ message }) => message));
    const distinct = findings.flat().filter(({ rule, line, message }) => rule || !line || !common.has(message));
    return { did: 'evaluated', findings: strictestFindings(distinct) };
  },
};

const capabilitiesFile = ({ folder }: JobContext<ConftestWork>): string => join(folder, 'capabilities.json');

const probeFile = ({ folder }: JobContext<ConftestWork>): string => join(folder, 'probe.rego');

/** Unpacks a stack's plan in place. Undefined if it is damaged: the commit's code ran in the job that wrote it. */
function openStackInput(job: JobContext<ConftestWork>, line: string, written: readonly string[]): Input | undefined {
  const path = stackInputPath(line);
  try {
    const { bytes, publicWords } = unpackPlanJson(readFileSync(join(job.source, path)));
    writeFileSync(join(job.source, path), bytes);
    if (!publicWords) return { path, line };
    const maskMarked = maskOfPlan(parseJson(inputBytes(bytes)));
    const known = new Set([...publicWords, ...written]);
    return { path, line, mask: (text) => onlyWords(maskMarked(text), known) };
  } catch {
    return undefined;
  }
}

/** A failed built-in silently switches its rule off. It is reported, and a second pass finds what the other rules say. */
async function evaluate(job: JobContext<ConftestWork>, input: Input): Promise<Finding[]> {
  const { path, line, mask = (text: string) => text } = input;
  const strict = await test(job, job.work.settings, path, '--show-builtin-errors');
  const hasBuiltinError = strict.end === 'exited' && strict.stderr.includes('built-in error');
  const complete = parseResults(strict);
  const results = complete ?? (hasBuiltinError ? parseResults(await test(job, job.work.settings, path)) : undefined);
  // mutation-point: conftest.failure
  const why = complete ? whyNoRules(complete, job.work.settings.namespaces) : whyFailed(strict, input);
  const reasons = [
    ...(why === undefined ? [] : [why]),
    ...(results && input.hasProbe ? await ignoredRules(job, input) : []),
  ];
  return [...findingsIn(results ?? [], mask, line), ...reasons.map((one) => notEvaluated(one, line))];
}

/** Says which rules fired with a value that Conftest counted as a success. */
async function ignoredRules(job: JobContext<ConftestWork>, input: Input): Promise<string[]> {
  const { settings } = job.work;
  const policy = [...settings.policy, probeFile(job)];
  const end = await test(job, { ...settings, policy, namespaces: [probeNamespace] }, input.path);
  const names = parseResults(end)?.flatMap(({ warnings }) => warnings.map(({ msg }) => msg));
  if (!names) return [whyFailed(end, input)];
  return names.map(
    (name) => `rule ${name} fired, but gave no set of messages: ${messageRuleAdvice(name.replace(/.*\./, ''))}`,
  );
}

/** The folder has no `conftest.toml`, the home folder no plugins, and the environment no variables. */
function test(
  job: JobContext<ConftestWork>,
  settings: ConftestPolicy,
  path: string,
  ...flags: string[]
): Promise<ToolExit> {
  const { policy, data, namespaces, regoVersion } = settings;
  const args = [
    ...['test', '--output=json', '--no-color', '--parser=json', `--rego-version=${regoVersion}`, ...flags],
    `--capabilities=${capabilitiesFile(job)}`,
    ...policy.map((one) => `--policy=${one}`),
    ...data.map((one) => `--data=${one}`),
    ...(namespaces.length === 0 ? ['--all-namespaces'] : namespaces.map((one) => `--namespace=${one}`)),
    path,
  ];
  return job.runIn(job.source, {})({ program: conftestProgram.name, args });
}

const ends: Readonly<Record<Exclude<ToolExit['end'], 'exited'>, string>> = {
  missing: 'conftest is not on the PATH. Install it and start a new run',
  'too-large': 'its output is too large',
  'timed-out': 'it did not finish in time',
  stopped: 'it was stopped',
};

function whyFailed(end: ToolExit, { mask }: Input): string {
  if (end.end !== 'exited') return ends[end.end];
  const printed = end.stderr.replace(/^Error: (?:running test: |load: |loading policies: |get compiler: )*/, '');
  // Only an error from loading the policies is sure not to quote the input.
  const isSafe = mask === undefined || end.stderr.startsWith('Error: running test: load: ');
  const detail = isSafe ? printed.replace(/\s+/g, ' ').trim() : /[\w./-]+\.rego:\d+/.exec(printed)?.[0];
  if (detail) return isSafe ? detail : `a rule failed at ${mask?.(detail)}`;
  return end.exit === null ? 'it crashed' : `it exited with ${end.exit} and no results`;
}

const probeNamespace = 'lockkeeper_probe';

/**
 * A policy that reports each rule which fires with a value that Conftest ignores, such as a boolean `deny if …`.
 * Each warning's message is a rule's full name. Undefined if no rule can have such a value.
 */
function probePolicy(files: readonly RegoFile[], { namespaces, regoVersion }: ConftestPolicy): string | undefined {
  const names = new Set(singleValueRules(files, namespaces).map(({ namespace, name }) => `${namespace}.${name}`));
  const rules = [...names].map((name) => {
    const head = regoVersion === 'v0' ? `warn["${name}"]` : `warn contains "${name}" if`;
    // Through JSON, a set becomes a list, and the compiler no longer objects to comparing it with other types.
    const value = `value := json.unmarshal(json.marshal(data.${name}))`;
    return `${head} { ${value}; not is_array(value); not is_number(value); value != false; value != null; value != ""; value != {} }`;
  });
  return rules.length === 0 ? undefined : [`package ${probeNamespace}`, ...rules, ''].join('\n');
}
