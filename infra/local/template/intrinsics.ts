import { unsupported } from './unsupported.ts';

/** The context for resolving intrinsic functions. */
export interface Lookup {
  /** The value of a parameter, pseudo parameter or resource; `noValue` for AWS::NoValue. */
  ref(name: string): unknown;
  attribute(logicalId: string, attribute: string): unknown;
  condition(name: string): boolean;
  /** Rewrites AWS URLs in a joined string to local ones. */
  located(text: string): string;
}

/** Stands for AWS::NoValue: a property or list member that resolves to it is left out. */
export const noValue = Symbol('AWS::NoValue');

type Intrinsic = (argument: unknown, lookup: Lookup) => unknown;

/** The intrinsic functions that Lockkeeper's template uses. */
const intrinsics: Readonly<Record<string, Intrinsic>> = {
  Ref: (name, lookup) => lookup.ref(String(name)),
  'Fn::GetAtt': (argument, lookup) => {
    const [id, ...rest] = Array.isArray(argument) ? argument.map(String) : String(argument).split('.');
    return lookup.attribute(id ?? '', rest.join('.'));
  },
  'Fn::Join': (argument, lookup) => {
    const [separator, members] = list(argument);
    return lookup.located(list(resolve(members, lookup)).join(String(separator)));
  },
  'Fn::If': (argument, lookup) => {
    const [condition, whenTrue, whenFalse] = list(argument);
    return resolve(lookup.condition(String(condition)) ? whenTrue : whenFalse, lookup);
  },
  'Fn::Equals': (argument, lookup) => {
    const [left, right] = list(argument).map((side) => resolve(side, lookup));
    return JSON.stringify(left) === JSON.stringify(right);
  },
};

/**
 * Replaces every intrinsic function in a template value by what it stands for.
 *
 * @throws LockkeeperError TEMPLATE_UNSUPPORTED for an `Fn::` function that is not among those above.
 */
export function resolve(value: unknown, lookup: Lookup): unknown {
  if (Array.isArray(value))
    return value.map((member) => resolve(member, lookup)).filter((member) => member !== noValue);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  const [name = '', argument] = entries.length === 1 ? (entries[0] ?? []) : [];
  if (Object.hasOwn(intrinsics, name)) return intrinsics[name]?.(argument, lookup);
  if (name.startsWith('Fn::')) throw unsupported(name, 'the local emulator does not support this function');
  return Object.fromEntries(
    entries.map(([key, member]) => [key, resolve(member, lookup)]).filter(([, member]) => member !== noValue),
  );
}

const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
