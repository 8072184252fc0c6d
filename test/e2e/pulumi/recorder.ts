/** Records the output of the real Pulumi, in the form in which test/recordings/pulumi keeps it. */
import { execFile } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventLogEnvironment, previewArgs, pulumiEnvironment } from '../../../shared/iac/pulumi/commands/arguments.ts';
import { type Files, writeFiles } from '../../support/tools/git/repository.ts';
import { openBackend, passphrase } from './program.ts';

const sdk = process.env['LOCKKEEPER_TEST_PULUMI_SDK'] ?? '';

interface Call {
  readonly environment?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly exit?: number;
}

export interface Recorder {
  /** The recordings so far, by file name. */
  readonly files: Record<string, string>;
  /** The folder of the live resources. */
  readonly live: string;
  /** Where a preview saves its plan. */
  readonly plan: string;
  program(files: Files): void;
  /** Runs Pulumi in the project `app`, and expects the exit code. */
  run(args: readonly string[], call?: Call): Promise<{ stdout: string; stderr: string }>;
  /** Records standard output, or standard error if the name ends in `.stderr.txt`. */
  record(name: string, args: readonly string[], call?: Call): Promise<void>;
  /** Previews the stack `dev` as the driver does, and records `<name>.ndjson`, `<name>.json` and `<name>.plan.json`. */
  recordPreview(name: string, options?: { readonly refresh: boolean }): Promise<void>;
}

export function openRecorder(folder: string): Recorder {
  const { env, live } = openBackend(folder);
  const [plan, eventLog] = [join(folder, 'plan.json'), join(folder, 'events.json')];
  const files: Record<string, string> = {};
  const usual = {
    ...env,
    ...pulumiEnvironment,
    PATH: process.env['PATH'],
    HOME: folder,
    NODE_PATH: sdk,
    // Pulumi would pass on Node.js's own warnings, which differ between its versions.
    NODE_NO_WARNINGS: '1',
    PULUMI_CONFIG_PASSPHRASE: passphrase,
  };

  const run: Recorder['run'] = async (args, { environment, input = '', exit = 0 } = {}) => {
    const { code, ...output } = await new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
      const options = { cwd: join(folder, 'app'), env: { ...usual, ...environment } };
      const child = execFile('pulumi', args, options, (error, stdout, stderr) =>
        resolve({ code: error ? error.code : 0, stdout, stderr }),
      );
      child.stdin?.end(input);
    });
    expect(code, `pulumi ${args.join(' ')}\n${output.stderr}${trimmed(output.stdout)}`).toBe(exit);
    return output;
  };

  const record: Recorder['record'] = async (name, args, call) => {
    const { stdout, stderr } = await run(args, call);
    files[name] = name.endsWith('.stderr.txt') ? stderr : trimmed(stdout);
  };

  return {
    files,
    live,
    plan,
    run,
    record,
    program: (written) => writeFiles(folder, written),
    async recordPreview(name, { refresh } = { refresh: false }) {
      rmSync(eventLog, { force: true });
      const args = previewArgs('dev', { savePlan: plan, eventLog, refresh });
      await record(`${name}.json`, args, { environment: eventLogEnvironment });
      files[`${name}.ndjson`] = trimmed(readFileSync(eventLog, 'utf8'));
      files[`${name}.plan.json`] = trimmed(readFileSync(plan, 'utf8'));
    },
  };
}

/** One JSON value of Pulumi's output: a line, or the lines from `{` to `}`. */
const jsonValue = /^\{.*\}$|^\{$[\s\S]*?^\}$/gm;

/** Removes debug messages, the provider's code, the machine's paths and most of each stack trace. Indents less than Pulumi. */
const trimmed = (output: string): string =>
  output
    .replace(/^\{.*"severity":"debug".*\n/gm, '')
    .replace(jsonValue, (text) =>
      JSON.stringify(JSON.parse(text, trimmedMember), null, text.includes('\n') ? 1 : undefined),
    );

function trimmedMember(key: string, value: unknown): unknown {
  if (key === 'stackTrace' && Array.isArray(value)) return value.slice(0, 1);
  if (typeof value !== 'string') return value;
  if (key === '__provider') return '(program text, trimmed)';
  return key === 'sourcePosition' ? value.replace(/^.*\/node_modules\//, 'project:///node_modules/') : value;
}

/** Each field of a recording with its type, under the step that has it. Leaves out values and order, which differ between runs. */
export function shapeOf(recording: string): string[] {
  const fields = (value: unknown, path: string): string[] => {
    if (value === null || typeof value !== 'object') return [`${path}: ${value === null ? 'null' : typeof value}`];
    if (Array.isArray(value)) return [`${path}: list`, ...value.flatMap((item) => fields(item, `${path}[]`))];
    const step = 'op' in value && 'urn' in value ? `(${value.op} ${value.urn})` : '';
    return [
      `${path}${step}: map`,
      ...Object.entries(value).flatMap(([key, item]) => fields(item, `${path}${step}.${key}`)),
    ];
  };
  const values = (recording.match(jsonValue) ?? []).flatMap((text) => fields(JSON.parse(text), ''));
  const text = recording.replace(jsonValue, '').split('\n').filter(Boolean);
  return [...new Set([...values, ...text])].sort();
}
