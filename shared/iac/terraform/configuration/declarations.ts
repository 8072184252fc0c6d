/** The few facts about a root's configuration that are needed before the tool first runs. The tool itself reports syntax errors. */
import { parseHcl } from '../../hcl/parse.ts';
import {
  blocksOf,
  callsTo,
  constantOf,
  type Expression,
  expressionsIn,
  mergeBodies,
  namesOf,
} from '../../hcl/syntax.ts';

interface DeclaredVariable {
  /** The first word of the type constraint, such as `string`, `list` or `any`. */
  readonly type?: string;
  readonly ephemeral?: boolean;
}

export interface Declarations {
  readonly variables: ReadonlyMap<string, DeclaredVariable>;
  /** Variables that the root passes to `jsondecode`. */
  readonly decoded: ReadonlySet<string>;
}

export const isConfigurationFile = (name: string): boolean => /^[^.].*\.(?:tf|tofu)(?:\.json)?$/.test(name);

const rank = (name: string): number => Number(/(?:^|_)override\./.test(name));

/** Sorts file names in the order in which Terraform merges them. */
export const overridesLast = (a: string, b: string): number => rank(a) - rank(b);

/** @param files text by file name. Override files win, as in Terraform. */
export function declarationsIn(files: Readonly<Record<string, string>>): Declarations {
  const bodies = Object.entries(files)
    .sort(([a], [b]) => overridesLast(a, b))
    .map(([name, text]) => parseHcl(name, text));
  const variables = new Map<string, DeclaredVariable>();
  for (const { header, attributes } of blocksOf(mergeBodies(bodies), 'variable')) {
    const [name = '', type, ephemeral] = [header[1], attributes.get('type'), attributes.get('ephemeral')];
    if (type) variables.set(name, { ...variables.get(name), type: firstWordOf(type) });
    if (ephemeral) variables.set(name, { ...variables.get(name), ephemeral: constantOf(ephemeral) === 'true' });
  }
  const decoded = callsTo(/^jsondecode$/, bodies.flatMap(expressionsIn)).flatMap(({ args: [text] }) => {
    const [root, name] = text?.kind === 'traversal' && text.steps.length === 1 ? namesOf(text) : [];
    return root === 'var' && name !== undefined ? [name] : [];
  });
  return { variables, decoded: new Set(decoded) };
}

/** The JSON syntax and Terraform 0.11 quote a type. */
const firstWordOf = (type: Expression): string =>
  type.kind === 'name' || type.kind === 'call' ? type.name : (constantOf(type) ?? '').replace(/\W.*/s, '');
