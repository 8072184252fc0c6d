import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { usageError } from '../../../shared/errors/error.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { Input, Invocation, Selector } from '../model/input.ts';
import { withoutSelectors } from '../selectors/resolve.ts';
import { defaultWaitTimeout, type ToolName, tools } from './tools.ts';

type ToolArguments = Partial<Invocation> & { readonly cursor?: string };

/** Combines an agent's arguments with the server's flags, which they cannot override. @throws LockkeeperError USAGE */
export function buildToolInput(
  tool: ToolName,
  raw: Readonly<Record<string, unknown>>,
  launch: Input,
  cwd: string,
): Input & ToolArguments {
  const given = parseArguments(tool, raw);
  const fixed = fixedSelectors(launch);
  const conflict = fixed.find((field) => given[field] !== undefined && given[field] !== launch[field]);
  if (conflict)
    throw usageError(
      `\`${conflict}\` is fixed by the flags that this server was started with.`,
      'Omit it, or ask a person to reconfigure the server.',
    );
  const plan = fixed.includes('plan') ? launch.plan : pathInProject(cwd, given.plan ?? launch.plan);
  const input = { ...launch, waitTimeout: defaultWaitTimeout, ...given, plan, command: tool, json: true };
  return tool === 'runs' ? withoutSelectors(input) : input;
}

function parseArguments(tool: ToolName, raw: Readonly<Record<string, unknown>>): ToolArguments {
  const { input } = tools[tool];
  // Some clients send null for an omitted argument.
  const entries = Object.entries(raw).filter(([, value]) => value !== null);
  const { data, error } = input.safeParse(Object.fromEntries(entries));
  const issues = [
    ...(error?.issues ?? []).map(({ path, message }) => [...path, message].join(': ')),
    ...entries
      .filter(([, value]) => typeof value === 'string' && /\p{Cc}/u.test(value))
      .map(([field]) => `${field}: must not contain control characters`),
  ];
  if (issues.length === 0) return data as ToolArguments;
  const names = Object.keys(input.shape);
  const hint = `This tool takes ${names.length === 0 ? 'no arguments' : listed(names)}.`;
  throw usageError(`Invalid arguments for ${tool}. ${issues.join('; ')}.`, hint);
}

/** A pull request overrides the branch as the scope, so fixing the branch fixes both. */
function fixedSelectors(launch: Selector): (keyof Selector)[] {
  const fixed: (keyof Selector)[] = (['env', 'pr', 'branch', 'sha'] as const).filter(
    (field) => launch[field] !== undefined,
  );
  if (launch.branch !== undefined) fixed.push('pr');
  if (!planSpellings('release.plan.yaml').includes(launch.plan)) fixed.push('plan');
  return fixed;
}

/** Validation errors quote the file, so an unrestricted path would let an agent read any YAML file of the user's. */
function pathInProject(cwd: string, path: string): string {
  const file = resolve(cwd, path);
  const real = relative(realpathSync(cwd), followLinks(file));
  if (real.split(sep)[0] === '..' || isAbsolute(real))
    throw usageError(`${path} is outside the project folder.`, `Use a plan file inside ${cwd}.`);
  return relative(cwd, file);
}

/** Also accepts a missing file, so that the error does not reveal which outside files exist. */
const followLinks = (path: string): string => {
  if (existsSync(path)) return realpathSync(path);
  return dirname(path) === path ? path : join(followLinks(dirname(path)), basename(path));
};
