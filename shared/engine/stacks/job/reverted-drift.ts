import { writesWhole, writtenPaths } from '../../../model/iac/edited-paths.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import { listAddresses } from './problem.ts';

interface Edited {
  readonly address: string;
  readonly attributes?: readonly { readonly path: string }[];
}

const attributeOf = (path: string): string => path.replace(/[.[].*/s, '');

/** Notes which edits an apply reverted. Terraform keeps an edit of an ignored argument, and of many that the block omits. */
export function revertedDriftNotes(drift: readonly Edited[], changes: readonly StackChange[]): Record<string, string> {
  const byAddress = new Map(changes.map((change) => [change.address, change]));
  const [reverted, kept]: [string[], string[]] = [[], []];
  for (const { address, attributes = [] } of drift) {
    const change = byAddress.get(address);
    const written = writtenPaths(attributes, change);
    const names = [...new Set(written.map(({ path }) => attributeOf(path)))];
    const writes = change !== undefined && (writesWhole(change) || change.actions.includes('update'));
    if (writes && written.length === attributes.length) reverted.push(address);
    else if (written.length > 0) reverted.push(`${address} (only ${names.join(', ')})`);
    else kept.push(address);
  }
  return {
    ...(reverted.length > 0 && { reconciled: listAddresses(reverted) }),
    ...(kept.length > 0 && { 'not reverted': listAddresses(kept) }),
  };
}
