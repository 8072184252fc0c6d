import { resolve } from 'node:path';
import type { ToolPurpose } from '../../ports/tool-runner.ts';

/** The only per-job variable. The others are fixed on the CodeBuild project and contain no secrets. */
export const tokenVariable = 'LOCKKEEPER_TOOL_TOKEN';
/** Set on the CodeBuild project. */
export const purposeVariable = 'LOCKKEEPER_TOOL_PURPOSE';
export const bucketVariable = 'BUCKET_NAME';
/** Set for local jobs only. */
export const cacheFolderVariable = 'LOCKKEEPER_TOOL_CACHE';
/** The memory budget of a local run, as a user writes it. Its jobs get it too. */
export const memoryVariable = 'LOCKKEEPER_MEMORY';
/** Set for a local job whose mailbox is in PostgreSQL. The bucket is then the database's URL. */
export const sideVariable = 'LOCKKEEPER_TOOL_SIDE';
/** Set for a local process that was started ahead of its job. The other variables then arrive on standard input, as JSON. */
export const spareVariable = 'LOCKKEEPER_TOOL_SPARE';
/** Set by CodeBuild and its emulator. */
const jobVariable = 'CODEBUILD_BUILD_ID';

/** Where a GitHub runner keeps its other versions of Python and Ruby. */
export const toolCacheVariable = 'RUNNER_TOOL_CACHE';
const proxyVariable = /^(?:https?|all|no)_proxy$/i;
const pathVariables: ReadonlySet<string> = new Set([
  'NODE_EXTRA_CA_CERTS',
  'SSL_CERT_FILE',
  'SSL_CERT_DIR',
  'REQUESTS_CA_BUNDLE',
  'CURL_CA_BUNDLE',
  'PIP_CERT',
  'GIT_SSL_CAINFO',
  'AWS_CA_BUNDLE',
  toolCacheVariable,
]);

/** The variables that describe the machine, and so do not belong in a plan. Paths become absolute, because a job runs in another folder. */
export const inheritedVariables = (environment: Readonly<Record<string, string | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) => {
      if (value && pathVariables.has(name)) return [[name, resolve(value)]];
      return value && proxyVariable.test(name) ? [[name, value]] : [];
    }),
  );

/** A job's identity and mailbox location. */
export interface JobEnvironment {
  readonly purpose: ToolPurpose;
  readonly token: string;
  readonly bucket: string;
  /** The runner's id for this process, used to stop it. */
  readonly job: string;
}

/** @throws Error if the process was not started by a tool runner. */
export function readJobEnvironment(environment: Readonly<Record<string, string | undefined>>): JobEnvironment {
  const required = (name: string): string => {
    const value = environment[name];
    if (value) return value;
    throw new Error(`the variable ${name} is not set: this program must be started by a tool runner`);
  };
  const purpose = required(purposeVariable);
  if (purpose !== 'plan' && purpose !== 'apply')
    throw new Error(`${purposeVariable} is ${purpose}: it must be plan or apply`);
  return { purpose, token: required(tokenVariable), bucket: required(bucketVariable), job: required(jobVariable) };
}
