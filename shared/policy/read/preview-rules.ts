import { patternMistake } from '../path-patterns.ts';
import { isInProtected, type PolicyCheck, selectStrings, selectValues } from './policy-check.ts';

/** Rejects `previews` in a protected environment, and `paths` that cannot match. */
export function validatePreviewRules({ root, refuse }: PolicyCheck): void {
  for (const { path } of selectValues(root, ['environments', '*', 'previews'])) {
    if (isInProtected(root, path))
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
