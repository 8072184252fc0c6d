import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Declaration } from '../../model/approval/plan-facts.ts';
import { isFrom, isSecret, type Params, type PlanValue, type ProviderBlock } from '../../model/config/plan.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { outputsIn } from '../../plan/references.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';

export interface DeclaredLine extends Pick<LineSpec, 'id' | 'adapter' | 'op' | 'params' | 'codeFiles'> {
  readonly provider: Params;
}

/**
 * A reference is the same only at the same parameter. A `from` also includes the lines that it draws on, directly or not: under the
 * same id, another line could supply any value.
 */
export function declare(
  ports: Pick<Ports, 'registry' | 'keys'>,
  line: DeclaredLine,
  all: ReadonlyMap<string, DeclaredLine>,
): Declaration {
  const digest = (value: unknown): string => fingerprint(ports.keys.fingerprint, canonicalJson(value)).mac;
  const op = opOf(ports, line);
  const found = referencesAt(line.params, '');
  const credentials = (op.credentialsFor?.(line.provider as ProviderBlock) ?? []).map(({ variable }) => variable);
  const froms = found.filter(([, value]) => isFrom(value));
  const references = {
    secret: [...found.filter(([, value]) => isSecret(value)), ...credentials].map(digest),
    from: froms.map(([path, value]) => digest([path, value, sourcesOf({ value }, all)])),
  };
  const { runsFiles } = lineTraitsOf(op);
  if (!runsFiles && !op.valueParams) return references;
  if (runsFiles && line.codeFiles === undefined) return { ...references, code: null };
  const definition = (op.valueParams ?? []).reduce<unknown>(
    (rest, path) => without(rest, path.split('.')),
    line.params,
  );
  return { ...references, code: digest([definition, line.provider, line.codeFiles ?? null]) };
}

function referencesAt(value: PlanValue, path: string): [path: string, reference: PlanValue][] {
  if (isFrom(value) || isSecret(value)) return [[path, value]];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inside]) => referencesAt(inside as PlanValue, `${path}.${name}`));
}

function sourcesOf(params: Params, all: ReadonlyMap<string, DeclaredLine>): unknown[] {
  const reached = new Set(outputsIn(params).map(({ line }) => line));
  for (const id of reached) for (const { line } of outputsIn(all.get(id)?.params ?? {})) reached.add(line);
  return [...reached]
    .map((id) => all.get(id))
    .map((one) => (one ? [one.adapter, one.op, one.provider, one.params] : null));
}

/** Removes the value at a path. A final `*` keeps the names in a map. */
function without(node: unknown, [step, ...below]: readonly string[]): unknown {
  if (!isPlainMap(node)) return node;
  if (step === '*') return Object.keys(node).sort();
  const members = Object.entries(node).filter(([name]) => name !== step || below.length > 0);
  return Object.fromEntries(members.map(([name, value]) => [name, name === step ? without(value, below) : value]));
}
