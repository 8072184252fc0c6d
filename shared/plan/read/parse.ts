/**
 * Parses `release.plan.yaml` and reports all errors that do not depend on an adapter: syntax, structure, values, ids, environments and
 * references. `check.ts` validates op parameters.
 */
import { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Params, Plan, PlanLine } from '../../model/config/plan.ts';
import { didYouMean } from '../../text/nearest.ts';
import { describeType, quoted } from '../../text/quoted.ts';
import type { PositionOf } from '../../yaml/path.ts';
import { type AddProblem, byPosition, collectProblems } from '../../yaml/problem-collector.ts';
import { readYaml } from '../../yaml/read.ts';
import type { YamlTree } from '../../yaml/tree.ts';
import type { ChooseReading } from '../../yaml/unquoted.ts';
import { shapeProblems } from '../form-rules.ts';
import { planFile } from '../plan-file.ts';
import { fileSchema } from '../schema.ts';
import { validateValues } from '../value-rules.ts';
import type { EntryTraits, IndexedLine } from './plan-lines.ts';
import { parseLines, uniqueLines, validateDependencies, validateLineEnvironments } from './plan-lines.ts';

/** `plan` is set only if `problems` is empty. Both lists are in file order. */
export interface PlanParseResult {
  readonly plan?: Plan;
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** `draft` is the plan without its malformed lines. It is used to find further errors, and never run. */
export interface PlanDraft extends Omit<PlanParseResult, 'plan'> {
  readonly draft?: Plan;
  /** Set with `draft`. */
  readonly tree?: YamlTree;
}

/** `file` is the name used in messages. Never throws: invalid input is reported in `problems`. */
export function draftPlan(
  bytes: Uint8Array | string,
  file: string,
  choose?: ChooseReading,
  traits: EntryTraits = { keepsProvider: () => false, hasChartValues: () => false },
): PlanDraft {
  const read = readYaml(bytes, file, planFile, choose);
  if ('problems' in read) return { problems: read.problems, warnings: [] };
  const { tree, hash } = read;
  if (isPlainMap(tree.value)) return draftFrom(tree, tree.value, hash, traits);
  if (tree.problems.length > 0) return { problems: tree.problems.toSorted(byPosition), warnings: tree.warnings };
  const what =
    tree.value === null ? 'the plan file is empty' : `a plan file must be a map, not ${describeType(tree.value)}`;
  const message = `${what}: start it with \`version: 1\` and \`changes:\``;
  return { problems: [{ code: 'PLAN_INVALID', message, at: tree.positionOf([]) }], warnings: tree.warnings };
}

const shape = fileSchema(z.unknown(), z.record(z.string(), z.unknown()));

function draftFrom(tree: YamlTree, root: Record<string, unknown>, hash: string, traits: EntryTraits): PlanDraft {
  const { add, all } = collectProblems(tree.problems);
  const whole = { value: root, path: [], positionOf: tree.positionOf, opening: '' };
  for (const problem of shapeProblems({ code: 'PLAN_INVALID', schema: shape, ...whole })) add(() => problem);
  const providers = providerBlocks(root['providers'], tree, add);
  const declared = declaredEnvironments(root['environments']);
  const changes: readonly unknown[] = Array.isArray(root['changes']) ? root['changes'] : [];
  const placed = parseLines(changes, tree, add, traits);
  const unique = uniqueLines(placed, tree, add);
  validateLineEnvironments(placed, declared, tree, add);
  validateDependencies(placed, idsIn(changes), tree, add);

  const lines = unique.map(({ line }) => line);
  const indexes = unique.map(({ index }) => index);
  const environments = [
    ...new Set(declared ?? ['preview', 'production', ...lines.flatMap((line: PlanLine) => line.environments ?? [])]),
  ];
  const rollback = root['rollback'] === 'restore' && ({ rollback: 'restore' } as const);
  const onFailure = root['on_failure'] === 'continue' && ({ onFailure: 'continue' } as const);
  const positionOf = remapLinePositions(tree.positionOf, indexes);
  const draft: Plan = { version: 1, ...rollback, ...onFailure, environments, providers, lines, hash, positionOf };
  const typos = declared ? [] : environmentTypoWarnings(placed, tree);
  const warnings = [...tree.warnings, ...receiptsWarning(root, tree), ...typos].toSorted(byPosition);
  return { draft, tree, problems: all(), warnings };
}

/** Validates the values of each provider block. Skips blocks that are not maps. */
function providerBlocks(blocks: unknown, { positionOf }: YamlTree, add: AddProblem): Plan['providers'] {
  const maps = Object.entries(isPlainMap(blocks) ? blocks : {}).filter((entry): entry is [string, Params] =>
    isPlainMap(entry[1]),
  );
  for (const [adapter, block] of maps) {
    const opening = `provider block ${quoted(adapter)}: `;
    for (const { code, message, path, of } of validateValues(block, ['providers', adapter], 'provider')) {
      add(() => ({ code, message: `${opening}${message}`, at: positionOf(path, of) }));
    }
  }
  return Object.fromEntries(maps);
}

/** Returns undefined if `environments` is missing or malformed. Lines are then not checked against it. */
function declaredEnvironments(declared: unknown): readonly string[] | undefined {
  return Array.isArray(declared) && declared.length > 0 && declared.every((name) => typeof name === 'string')
    ? declared
    : undefined;
}

function idsIn(changes: readonly unknown[]): ReadonlySet<string> {
  return new Set(
    changes.flatMap((entry) => (isPlainMap(entry) && typeof entry['id'] === 'string' ? [entry['id']] : [])),
  );
}

/** Translates indexes in `lines` to indexes in `changes`, because a draft may omit entries. */
function remapLinePositions(positionOf: PositionOf, indexes: readonly number[]): PositionOf {
  return (path, of) => {
    const [first, index, ...rest] = path;
    const place = first === 'changes' && typeof index === 'number' ? indexes[index] : undefined;
    return positionOf(place === undefined ? path : ['changes', place, ...rest], of);
  };
}

/**
 * Warns about an environment that only one line uses and that resembles another name. Without an `environments` list, a typo would define a
 * new environment and the line would never run.
 */
function environmentTypoWarnings(placed: readonly IndexedLine[], { positionOf }: YamlTree): Problem[] {
  const named = placed.flatMap(({ line, index }) =>
    (line.environments ?? []).map((name, at) => ({ line, index, name, at })),
  );
  return named.flatMap(({ line, index, name, at }) => {
    const ofOtherLines = named.filter((use) => use.index !== index).map((use) => use.name);
    const others = ['preview', 'production', ...ofOtherLines];
    const guess = others.includes(name) ? '' : didYouMean(name, others);
    if (guess === '') return [];
    const message = `line ${quoted(line.id)} is the only line that runs in ${quoted(name)}${guess}`;
    return [{ code: 'PLAN_DOUBTFUL' as const, message, at: positionOf(['changes', index, 'environments', at]) }];
  });
}

function receiptsWarning(root: Record<string, unknown>, { positionOf }: YamlTree): Problem[] {
  if (!('receipts' in root)) return [];
  const message =
    root['receipts'] === 'git-branch'
      ? '`receipts: git-branch` is ignored: its equivalent is state in PostgreSQL, with LOCKKEEPER_STATE or LOCKKEEPER_STATE_URL'
      : '`receipts` is ignored: receipts are kept with the state';
  return [{ code: 'RECEIPTS_IGNORED', message, at: positionOf(['receipts'], 'key') }];
}
