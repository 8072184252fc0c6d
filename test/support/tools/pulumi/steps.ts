import type { Project, Wanted } from './program.ts';
import { isSecret, type Property, unknown } from './property.ts';
import type { Options, Properties, Recorded, StackState } from './stack.ts';

/** One step, as the engine of Pulumi takes it. */
export interface Step {
  readonly op: string;
  readonly urn: string;
  readonly type: string;
  readonly custom: boolean;
  readonly old?: Recorded;
  readonly inputs?: Properties;
  readonly options?: Options;
  /** What a read returns. */
  readonly read?: Properties;
  readonly keys?: readonly string[];
}

export const nameOf = (urn: string): string => urn.split('::').slice(3).join('::');

export const rootUrn = (stack: string, project: string): string =>
  urnOf(stack, project, 'pulumi:pulumi:Stack', `${project}-${short(stack)}`);
export const urnOf = (stack: string, project: string, type: string, name: string): string =>
  `urn:pulumi:${short(stack)}::${project}::${type}::${name}`;
const short = (stack: string): string => stack.split('/').at(-1) ?? stack;

/** The URNs of `--target=` or `--replace=`. */
export const urnsOf = (args: readonly string[], flag: 'target' | 'replace'): string[] =>
  args.filter((arg) => arg.startsWith(`--${flag}=`)).map((arg) => arg.slice(flag.length + 3));

/** The steps from the recorded state to the program's desired state. Targets leave out other resources. */
export function stepsTo(
  project: Project,
  stack: string,
  state: StackState,
  destroys: boolean,
  args: readonly string[] = [],
): Step[] {
  const targets = urnsOf(args, 'target');
  const steps = allSteps(project, stack, state, destroys, urnsOf(args, 'replace'));
  return targets.length === 0 ? steps : steps.filter(({ urn }) => targets.includes(urn));
}

function allSteps(project: Project, stack: string, state: StackState, destroys: boolean, forced: string[]): Step[] {
  const wanted = destroys ? [] : project.resources;
  const made = wanted.flatMap((one) => stepsOf(one, stack, project, state, forced));
  const left = state.resources.filter(
    ({ urn, delete: old }) =>
      old === true || !wanted.some((one) => urnOf(stack, project.name, one.type, one.name) === urn),
  );
  const gone = [...left].reverse().map(
    (old): Step => ({
      op: old.delete === true ? 'delete-replaced' : old.external ? 'discard' : 'delete',
      urn: old.urn,
      type: old.type,
      custom: old.custom,
      old,
    }),
  );
  return [...made, ...made.flatMap(deletedLater), ...gone];
}

const later = new WeakSet<Step>();

function stepsOf(one: Wanted, stack: string, project: Project, state: StackState, forced: string[]): Step[] {
  const urn = urnOf(stack, project.name, one.type, one.name);
  const old = state.resources.find((recorded) => recorded.urn === urn && recorded.delete !== true);
  const inputs = linked(one.inputs, project, stack, state) as Properties;
  const step = { urn, type: one.type, custom: !one.component, inputs, options: one.options };
  if (one.read) return [{ op: 'read', ...step, read: one.read, ...(old && { old }) }];
  if (old === undefined) return [{ op: 'create', ...step }];
  const keys = Object.keys({ ...old.inputs, ...inputs }).filter(
    (key) => JSON.stringify(old.outputs[key] ?? old.inputs[key]) !== JSON.stringify(inputs[key]),
  );
  if (forced.includes(urn)) keys.push('key');
  if (keys.length === 0) return [{ op: 'same', ...step, old }];
  if (!keys.includes('key')) return [{ op: 'update', ...step, old }];
  const replaced = { ...step, old, keys: ['key'] };
  if (one.deletesFirst) return ['delete-replaced', 'replace', 'create-replacement'].map((op) => ({ op, ...replaced }));
  const parts = ['create-replacement', 'replace'].map((op): Step => ({ op, ...replaced }));
  for (const part of parts) later.add(part);
  return parts;
}

/** A replaced resource is deleted after all other steps. */
const deletedLater = (step: Step): Step[] =>
  later.has(step) && step.op === 'replace' ? [{ ...step, op: 'delete-replaced' }] : [];

/** Resolves `${<resource>.<property>}` from the state, or to unknown. */
export function linked(value: Property, project: Project, stack: string, state: StackState): Property {
  if (isSecret(value)) return value as unknown as Property;
  if (typeof value === 'string') {
    const [, name, property] = /^\$\{([^.}]+)\.([^}]+)\}$/.exec(value) ?? [];
    const one = project.resources.find((resource) => resource.name === name);
    if (name === undefined || property === undefined || one === undefined) return value;
    if (one.read) return one.read[property] ?? null;
    const recorded = state.resources.find(
      ({ urn, delete: old }) => urn === urnOf(stack, project.name, one.type, one.name) && old !== true,
    );
    return recorded === undefined ? unknown : property === 'id' ? recorded.id : (recorded.outputs[property] ?? unknown);
  }
  if (Array.isArray(value)) return value.map((item: Property) => linked(item, project, stack, state));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, held]) => [key, linked(held as Property, project, stack, state)]),
  );
}
