/** What the cross-field rules of a policy file share. They also run on a file whose shape is invalid. */
import type { Problem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { quoted } from '../../text/quoted.ts';
import type { Path, PositionOf } from '../../yaml/path.ts';
import type { AddProblem } from '../../yaml/problem-collector.ts';
import { alwaysProtected } from '../policy.ts';

export interface PolicyCheck {
  readonly root: unknown;
  readonly warnings: readonly Problem[];
  /** Makes the policy invalid. */
  report(path: Path, message: string, of?: 'key' | 'value'): void;
  /** Like `report`, with the path at the start of the message. */
  refuse(path: Path, why: string): void;
  warn(path: Path, message: string, more?: { readonly of?: 'key'; readonly hint?: string }): void;
  /** `line:column`, for a message that points to a second place. */
  positionText(path: Path): string;
}

export const aboutPath = (path: Path, message: string): string => `${quoted(path.join('.'))}: ${message}`;

export function policyCheck(root: unknown, positionOf: PositionOf, add: AddProblem): PolicyCheck {
  const warnings: Problem[] = [];
  const report: PolicyCheck['report'] = (path, message, of) =>
    add(() => ({ code: 'POLICY_INVALID', message, at: positionOf(path, of) }));
  return {
    root,
    warnings,
    report,
    refuse: (path, why) => report(path, aboutPath(path, why)),
    warn: (path, message, { of, ...hint } = {}) =>
      warnings.push({ code: 'POLICY_DOUBTFUL', message, ...hint, at: positionOf(path, of) }),
    positionText: (path) => `${positionOf(path).line}:${positionOf(path).column}`,
  };
}

/** @param setting the path of a key in an environment's block. */
export const isInProtected = (root: unknown, setting: Path): boolean =>
  setting[1] === alwaysProtected || selectValues(root, [...setting.slice(0, -1), 'protected'])[0]?.value === true;

/** Of an environment or a rule. Undefined if the file does not determine the count: it lists a team, or no users. */
export function countApprovers(root: unknown, path: Path): number | undefined {
  const people = selectStrings(root, [...path, 'approvers', '*', 'github']).map(({ value }) => value.toLowerCase());
  const hasTeam = selectValues(root, [...path, 'approvers', '*', 'team']).length > 0;
  return people.length === 0 || hasTeam ? undefined : new Set(people).size;
}

interface PathMatch {
  readonly value: unknown;
  readonly path: Path;
}
export interface StringMatch extends PathMatch {
  readonly value: string;
}

/**
 * Finds values by path, in file order. `*` matches any key or index. Missing or malformed parts are skipped, so cross-field rules also work on
 * an invalid file.
 */
export function selectValues(root: unknown, pattern: Path): readonly PathMatch[] {
  let found: readonly PathMatch[] = [{ value: root, path: [] }];
  for (const step of pattern) found = found.flatMap((parent) => children(parent, step));
  return found;
}

export const selectStrings = (root: unknown, pattern: Path): readonly StringMatch[] =>
  selectValues(root, pattern).filter((match): match is StringMatch => typeof match.value === 'string');

function children({ value, path }: PathMatch, step: string | number): readonly PathMatch[] {
  if (!Array.isArray(value) && !isPlainMap(value)) return [];
  if (step !== '*')
    return Object.hasOwn(value, step)
      ? [{ value: (value as Record<string, unknown>)[step], path: [...path, step] }]
      : [];
  const inside = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return inside.map(([key, item]) => ({ value: item, path: [...path, key] }));
}
