/** A command's change lists the digests of its files, which bind the approval and mean nothing to a reader. */

import type { ShownField } from '../../model/op/resource.ts';

export const isReadableField = ({ path }: Pick<ShownField, 'path'>): boolean => path !== 'all files';

export const readableFields = (fields: readonly ShownField[]): ShownField[] => fields.filter(isReadableField);

/** Undefined unless the field is a watched file. */
export function fileChangeOf({ path, before, after }: ShownField): { what: string; path: string } | undefined {
  if (!path.startsWith('file ')) return undefined;
  const what = before.state === 'absent' ? 'new' : after.state === 'absent' ? 'removed' : 'changed';
  return { what: `${what} file`, path: path.slice('file '.length) };
}
