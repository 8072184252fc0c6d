/** Checks an environment's `rules` beyond their shape. */

import { isPlainMap } from '../../json/json-value.ts';
import { allOps, type OpRegistry } from '../../model/op/op.ts';
import { builtinRecipes } from '../../plan/recipes/builtin/index.ts';
import { matchesGlob } from '../../text/name-glob.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import { countApprovers, isInProtected, type PolicyCheck, selectStrings, selectValues } from './policy-check.ts';

const keysOfVerdict = { required: 'review', approvers: 'review', including: 'allow' } as const;

/** @param ops every op and recipe that a line can use, if known. */
export function validateRules({ root, refuse }: PolicyCheck, ops?: readonly string[]): void {
  for (const { path, value } of ['rules', 'conftest'].flatMap((key) =>
    selectValues(root, ['environments', '*', key]),
  )) {
    if (!isInProtected(root, path) && !(Array.isArray(value) && value.length === 0))
      refuse(path, 'only a protected environment plans before it applies: add `protected: true`');
  }
  for (const { path, value } of selectValues(root, ['environments', '*', 'commands', 'rehearse']))
    if (value === true && !isInProtected(root, path.slice(0, -1)))
      refuse(path, 'only a protected environment rehearses before it asks for approval: add `protected: true`');
  for (const { path } of selectValues(root, ['environments', '*', 'rules'])) {
    const names = new Set<string>();
    for (const name of selectStrings(root, [...path, '*', 'name']))
      if (names.size === names.add(name.value.toLowerCase()).size)
        refuse(name.path, `another rule is named ${quoted(name.value)}: give each its own name`);
  }
  for (const { path, value: rule } of selectValues(root, ['environments', '*', 'rules', '*'])) {
    if (!isPlainMap(rule)) continue;
    for (const [key, verdict] of Object.entries(keysOfVerdict))
      if (rule[key] !== undefined && rule['then'] !== verdict)
        refuse([...path, key], `only a rule with \`then: ${verdict}\` takes \`${key}\``);
    if (rule['then'] === 'allow' && isPlainMap(rule['match']) && Object.keys(rule['match']).length === 0)
      refuse([...path, 'match'], 'an `allow` rule must say what it allows, as in `{ line: banner, action: update }`');
    // mutation-point: rules.schema-never-allows
    if (rule['then'] === 'allow' && isPlainMap(rule['match']) && rule['match']['schema'] !== undefined)
      refuse(
        [...path, 'match', 'schema'],
        'a schema difference is evidence, and never waives an approval: use `schema` with `then: deny` or `then: review`',
      );
    const approverCount = countApprovers(root, path);
    if (approverCount !== undefined && Number(rule['required']) > approverCount)
      refuse([...path, 'required'], 'the rule lists fewer approvers than it requires');
    const op = [...path, 'match', 'op'];
    for (const named of [...selectStrings(root, op), ...selectStrings(root, [...op, '*'])]) {
      const mistake = ops && opMistake(named.value, ops);
      if (mistake) refuse(named.path, mistake);
    }
  }
}

/** The built-in ops and recipes, as rules name them. */
export const builtinOps = (registry: OpRegistry): string[] => [
  ...allOps(registry).map(({ adapter, name }) => `${adapter}.${name}`),
  ...[...builtinRecipes].flatMap(([provider, { ops }]) => Object.keys(ops).map((op) => `${provider}.${op}`)),
];

/** A misspelled op would silently switch off a `deny` rule. */
export const opMistake = (glob: string, ops: readonly string[]): string | undefined =>
  ops.some((op) => matchesGlob(glob, op))
    ? undefined
    : `unknown op ${quoted(glob)}${didYouMean(glob, ops)}: write it as \`<adapter>.<op>\`, or give the name of a recipe`;
