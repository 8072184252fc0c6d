/** Arguments and environment variables for Terraform and OpenTofu, shared by tool jobs and local drift reads. */

import { tryParseObject } from '../../../json/json-value.ts';
import type { StackRoot, Targeting } from '../../../model/iac/tool-work.ts';
import { targetingArgs } from '../../values/targeting.ts';

export const versionArgs: readonly string[] = ['version', '-json'];

/** Only for a job's private checkout. Lockkeeper never runs `init` in a user's folder. */
export const initArgs: readonly string[] = ['init', '-input=false', '-no-color'];

/** Run this without `TF_WORKSPACE`, or that workspace is listed even if it does not exist. */
export const workspaceListArgs: readonly string[] = ['workspace', 'list', '-no-color'];

export const providerSchemaArgs: readonly string[] = ['providers', 'schema', '-json'];

export const statePullArgs: readonly string[] = ['state', 'pull'];

/** The tool rejects the push if the backend's state is newer or has another lineage. */
export const statePushArgs = (file: string): string[] => ['state', 'push', '-no-color', file];

export interface PlanCall {
  /** Path to save the plan to. */
  readonly out: string;
  /** Whether to lock the state. Drift scans do not. */
  readonly lock: boolean;
  /** Later files win, so the file with the line's variables comes last. */
  readonly varFiles: readonly string[];
  readonly destroys?: boolean;
  /** Defaults to true. */
  readonly refreshes?: boolean;
  readonly targeting?: Targeting | undefined;
}

/** Passes `-refresh` explicitly so that `TF_CLI_ARGS` cannot disable the refresh. */
export const planArgs = ({
  out,
  lock,
  varFiles,
  destroys = false,
  refreshes = true,
  targeting,
}: PlanCall): string[] => [
  'plan',
  '-input=false',
  '-no-color',
  '-json',
  `-refresh=${refreshes}`,
  `-lock=${lock}`,
  `-out=${out}`,
  ...(destroys ? ['-destroy'] : []),
  ...targetingArgs(targeting, '-'),
  ...varFiles.map((file) => `-var-file=${file}`),
];

/** Prints a plan file, or the state if none is given. Takes no lock. */
export const showArgs = (planFile?: string): string[] => [
  'show',
  '-json',
  '-no-color',
  ...(planFile === undefined ? [] : [planFile]),
];

export const applyArgs = (planFile: string): string[] => ['apply', '-input=false', '-no-color', '-json', planFile];

/** Disables prompts and update checks. Selects the workspace with `TF_WORKSPACE`, because `workspace select` would write to the folder. */
export const terraformEnvironment = ({ stack }: Pick<StackRoot, 'stack'>): Record<string, string> => ({
  TF_IN_AUTOMATION: '1',
  TF_INPUT: '0',
  CHECKPOINT_DISABLE: '1',
  ...(stack === undefined ? {} : { TF_WORKSPACE: stack }),
});

/** Parses the output of `workspace list`. */
export const workspacesIn = (printed: string): string[] =>
  printed
    .split('\n')
    .map((line) => line.replace(/^[* ] /, '').trim())
    .filter((name) => name !== '');

/** Parses `version -json`, where OpenTofu also uses the key `terraform_version`. Returns undefined for invalid output. */
export function versionIn(printed: string): string | undefined {
  const version = tryParseObject(printed)?.['terraform_version'];
  return typeof version === 'string' ? version : undefined;
}
