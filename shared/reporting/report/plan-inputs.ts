import { isFrom, isKeep, isSecret, isText, type PlanValue, type Scalar } from '../../model/config/plan.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { InputState } from '../../model/run/report.ts';
import { splitReference } from '../../plan/references.ts';
import { redacted } from '../../redact/redactor.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';

/** The inputs of each line of a plan, by line and dotted path. */
export type Inputs = Readonly<Record<string, InputState>>;

/** Describes the source and state of each line input. Sensitive outputs are stored as null and plan values are masked, so the result contains no secret. */
export function planInputs(
  ports: Pick<Ports, 'redactor' | 'registry'>,
  lines: readonly RunLine[],
): ReadonlyMap<string, Inputs> {
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  return new Map(lines.map(({ spec }) => [spec.id, ports.redactor.maskJson(inputsOf(ports, spec, byId))]));
}

function inputsOf(ports: Pick<Ports, 'registry'>, spec: LineSpec, lines: ReadonlyMap<string, RunLine>): Inputs {
  const hidden = ports.registry.find(spec.adapter, spec.op)?.hiddenParams?.(spec.params) ?? [];
  const found: Record<string, InputState> = {};
  const walk = (value: PlanValue, path: string): void => {
    if (isText(value))
      found[path] = textState(
        value.from,
        value.parts.map((part) => (typeof part === 'string' ? part : outputState(ports, part.from, lines))),
      );
    else if (isFrom(value)) found[path] = outputState(ports, value.from, lines);
    else if (isSecret(value)) found[path] = { state: 'secret', value: null, ref: value.secret, sensitive: true };
    else if (isKeep(value)) found[path] = { state: 'kept', value: null };
    else if (typeof value === 'object' && value !== null)
      for (const [name, inside] of Object.entries(value))
        walk(inside as PlanValue, path === '' ? name : `${path}.${name}`);
    else found[path] = { state: 'literal', value: hidden.includes(path) ? redacted : value };
  };
  walk(spec.params as PlanValue, '');
  return found;
}

type OutputState = Exclude<InputState, { readonly state: 'literal' | 'secret' }>;

function outputState(ports: Pick<Ports, 'registry'>, ref: string, lines: ReadonlyMap<string, RunLine>): OutputState {
  const { line: id, output } = splitReference(ref);
  const line = lines.get(id);
  const spec = line && declaredOutputs(opOf(ports, line.spec), line.spec.params)[output];
  const value = line?.result?.outputs[output];
  const sensitive = spec?.sensitive === true || spec?.once === true || value === null;
  const where = { ref, dependsOn: [id], sensitive };
  if (value !== undefined) return { state: 'resolved', value: sensitive ? null : value, ...where };
  const comes =
    line?.result?.status === 'pending' || line?.result?.changes.some(({ kind }) => kind === 'create') === true;
  return spec?.once && line?.result && !comes
    ? { state: 'kept', value: null, ref }
    : { state: 'pending', value: null, ...where };
}

function textState(ref: string, parts: readonly (string | OutputState)[]): InputState {
  const outputs = parts.filter((part) => typeof part !== 'string');
  if (outputs.some(({ state }) => state === 'kept')) return { state: 'kept', value: null, ref };
  const all = outputs.flatMap((part) => (part.state === 'kept' ? [] : [part]));
  const where = {
    ref,
    dependsOn: [...new Set(all.flatMap(({ dependsOn }) => dependsOn))].sort(),
    sensitive: all.some(({ sensitive }) => sensitive),
  };
  if (all.some(({ state }) => state === 'pending')) return { state: 'pending', value: null, ...where };
  const value: Scalar = parts.map((part) => (typeof part === 'string' ? part : String(part.value))).join('');
  return { state: 'resolved', value: where.sensitive ? null : value, ...where };
}
