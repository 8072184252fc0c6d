import { childNode, hasValue, itemsIn, type JsonNode, textIn, textOrNone } from '../../../json/json-node.ts';
import type { StackAction } from '../../../model/iac/tool-work.ts';

/** The tool's plan uses a feature that this version cannot display, so it must not be approved or applied. */
export class UnsupportedPlanError extends Error {
  readonly address: string | undefined;

  /** @param message must not quote values from the plan. */
  constructor(message: string, address?: string) {
    super(message);
    this.address = address;
  }
}

/** The action lists used by Terraform 1.5 to 1.14 and OpenTofu 1.6 to 1.12, in execution order. */
const known: Readonly<Record<string, readonly StackAction[]>> = {
  'no-op': [],
  create: ['create'],
  read: ['read'],
  update: ['update'],
  delete: ['delete'],
  forget: ['forget'],
  'delete,create': ['delete', 'create'],
  'create,delete': ['create', 'delete'],
  'create,forget': ['create', 'forget'],
  'forget,create': ['forget', 'create'],
};

/**
 * Returns the actions of a `resource_changes` row: empty for a no-op, prefixed with `import` for an import, and `none` for a pure move.
 * @throws UnsupportedPlanError for an unknown action.
 */
export function actionsOf(row: JsonNode, address: string): readonly StackAction[] {
  const change = childNode(row, 'change');
  const named = itemsIn(childNode(change, 'actions')).map(textIn).join(',');
  const actions = Object.hasOwn(known, named) ? known[named] : undefined;
  if (actions === undefined)
    throw new UnsupportedPlanError(
      'The plan contains an action that this version of Lockkeeper does not support.',
      address,
    );
  if (hasValue(childNode(change, 'importing'))) return ['import', ...actions];
  return actions.length === 0 && previousAddressOf(row) !== undefined ? ['none'] : actions;
}

export const previousAddressOf = (row: JsonNode): string | undefined =>
  textOrNone(childNode(row, 'previous_address'), /^[^\p{Cc}]{1,4096}$/u, 'an address');
