import { quoted } from '../text/quoted.ts';
import type { Path, PositionOf } from '../yaml/path.ts';
import type { AddProblem } from '../yaml/problem-collector.ts';
import { patternMistake } from './path-patterns.ts';
import { alwaysProtected } from './policy.ts';
import { selectStrings, selectValues } from './select.ts';

/** Rejects `previews` in a protected environment, and `paths` that cannot match. */
export function validatePreviewRules(root: unknown, positionOf: PositionOf, add: AddProblem): void {
  const refuse = (path: Path, message: string): void =>
    add(() => ({ code: 'POLICY_INVALID', message: `${quoted(path.join('.'))}: ${message}`, at: positionOf(path) }));
  for (const { path } of selectValues(root, ['environments', '*', 'previews'])) {
    const [flag] = selectValues(root, [...path.slice(0, -1), 'protected']);
    if (path[1] === alwaysProtected || flag?.value === true)
      refuse(path, 'nothing in a protected environment is removed without approval: move `previews` to `preview`');
  }
  for (const { path } of selectValues(root, ['plans', '*', 'paths'])) {
    const patterns = selectStrings(root, [...path, '*']);
    for (const pattern of patterns) {
      const mistake = patternMistake(pattern.value);
      if (mistake !== undefined) refuse(pattern.path, mistake);
    }
    if (patterns[0]?.value.startsWith('!'))
      refuse(patterns[0].path, 'an exclusion needs an earlier pattern to exclude from: put `"**"` first');
  }
}
