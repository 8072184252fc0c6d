import { InvalidArgumentError, Option } from 'commander';
import type { CommandHandler } from '../commands/command.ts';
import type { FrontEndContext } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import type { Selectors } from '../selectors/declarations.ts';

export interface CommandSpec {
  readonly summary: string;
  readonly details?: string;
  readonly arguments?: readonly Positional[];
  readonly options?: readonly Option[];
  readonly selectors: Selectors;
  /** Each example is the text after the command's name. */
  readonly examples: readonly string[];
  /**
   * `write` (the default) is refused locally if the repository belongs to an installation. `read` is always allowed.
   * `files` commands work on files, and check the target themselves if they need the backend.
   */
  readonly access?: 'write' | 'read' | 'files';
  readonly load: () => Promise<CommandHandler<never, FrontEndContext>>;
}

interface Positional {
  readonly field: keyof Invocation;
  readonly usage: string;
  readonly help: string;
  readonly choices?: readonly string[];
  /** For an environment: the command also runs if neither this nor `--env` names one. */
  readonly isOptional?: true;
}

export const run: Positional = { field: 'run', usage: '<run>', help: 'run id, or a prefix of it' };
export const digest: Positional = {
  field: 'digest',
  usage: '<digest>',
  help: 'plan digest, or at least its first 12 characters',
};
export const line: Positional = { field: 'line', usage: '<line>', help: 'id of a line in the plan file' };
export const environment: Positional = {
  field: 'env',
  usage: '[environment]',
  help: 'environment name; or pass --env',
};

export const flag = (usage: string, help: string): Option => new Option(usage, help);
export const required = (usage: string, help: string): Option => flag(usage, help).makeOptionMandatory();
export const repeatable = (usage: string, help: string): Option =>
  flag(usage, `${help} (repeatable)`).argParser<string[]>((value, earlier = []) => [...earlier, value]);

export const reconcile = flag('--reconcile', 'overwrite changes made outside Lockkeeper').default(false);

export const markdown = flag('--format <format>', 'print the result as Markdown').choices(['markdown']);
export const comment = flag('--comment', 'in CI: report in one comment on the pull request');
export const jobOutput = [markdown, comment];
export const digestFile = flag(
  '--digest-file <file>',
  'write the digest that awaits approval, or nothing, to this file',
);

export const waiting = [
  flag('--wait', 'wait for deployments and other events, or for another run to release the lease').default(false),
  flag('--wait-timeout <seconds>', 'how long --wait waits').argParser(parsePositiveInteger).default(600),
];

export function parsePositiveInteger(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a positive integer.');
}

/** Accepts a tag such as `v0.3.0`, and `0.3`. Returns three numbers. */
export function parseVersion(text: string): string {
  const [, minor, patch = '.0'] = /^v?(\d{1,4}\.\d{1,4})(\.\d{1,4})?(?:-[\w.-]+)?$/.exec(text) ?? [];
  if (minor !== undefined) return minor + patch;
  throw new InvalidArgumentError('It must be a version, such as 0.3.0.');
}

export const between =
  (min: number, max: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };
