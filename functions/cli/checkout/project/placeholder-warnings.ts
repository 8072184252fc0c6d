/** Warns of the placeholders that remain in the plan file and the policy. */

import { providerAdapters } from '../../../../shared/adapters/registry.ts';
import type { Problem } from '../../../../shared/errors/error.ts';
import { findPlaceholders, type Placeholder } from '../../../../shared/plan/placeholders.ts';
import { planFile } from '../../../../shared/plan/plan-file.ts';
import { policyFile, policyPath } from '../../../../shared/policy/policy.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { readYaml } from '../../../../shared/yaml/read.ts';
import { valueAt } from '../../../../shared/yaml/shape-problems.ts';
import { MAX_WARNINGS } from '../../../../shared/yaml/tree.ts';

type Bytes = Uint8Array | string;

export const planPlaceholders = (bytes: Bytes, path: string): Problem[] =>
  warningsIn(readYaml(bytes, path, planFile), 'PLAN_DOUBTFUL');

export const policyPlaceholders = (bytes: Bytes): Problem[] =>
  warningsIn(readYaml(bytes, policyPath, policyFile), 'POLICY_DOUBTFUL');

function warningsIn(read: ReturnType<typeof readYaml>, code: Problem['code']): Problem[] {
  if (!('tree' in read)) return [];
  const { value, positionOf } = read.tree;
  const warnings = findPlaceholders(value).map(
    (found): Problem => ({
      code,
      message: `${placeOf(found, value)} still has the placeholder ${quoted(found.text)}`,
      hint: hintFor(found, value),
      at: positionOf(found.path),
    }),
  );
  // An alias has the position of its anchor.
  return [...new Map(warnings.map((one) => [JSON.stringify(one.at), one])).values()].slice(0, MAX_WARNINGS);
}

function placeOf({ path }: Placeholder, file: unknown): string {
  const id = path[0] === 'changes' ? valueAt(file, [...path.slice(0, 2), 'id']) : undefined;
  return typeof id === 'string' ? `line ${quoted(id)}: ${quoted(path.slice(2).join('.'))}` : quoted(path.join('.'));
}

/** Repeats what `init` said about the value, if its adapter says where to find it. */
function hintFor({ path, text, wanted }: Placeholder, file: unknown): string {
  if (wanted) return `Replace it with ${wanted}.`;
  const adapter = path[0] === 'providers' ? path[1] : valueAt(file, [...path.slice(0, 2), 'adapter']);
  const starter = providerAdapters.find(({ name }) => name === adapter)?.starter;
  const known =
    starter?.todo?.find(({ placeholder }) => placeholder === text) ??
    starter?.settings.find(({ key }) => key === path.at(-1));
  if (known) return `Replace it. ${known.hint}`;
  return `Replace it with ${text.replace(/^fill-in-/, '').replaceAll('-', ' ')}.`;
}
