import type { DriftItem } from '../../model/ledger/drift.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { partsOfRun } from './parts-of-run.ts';

export interface LineDrift {
  readonly line: RunLine;
  readonly drift: readonly DriftItem[];
  /** Keys of the resources that the line declares. */
  readonly wants: readonly string[];
}

/** Merges the drift of all lines. An unmanaged resource is listed once, and not at all if another line declares it. */
export function mergeLineDrift(lines: readonly LineDrift[]): DriftItem[] {
  const wanted = new Set(lines.flatMap(({ line, wants }) => wants.map((key) => identityIn(line, key))));
  const reported = new Set<string>();
  const managed = partsOfRun(lines.map(({ line }) => line));
  const unlessManaged = ({ parts, edited: _edited, ...item }: DriftItem): DriftItem[] =>
    parts?.every((id) => managed.has(id)) ? [] : [item];
  return lines.flatMap(({ line, drift }) =>
    drift.flatMap(unlessManaged).filter(({ kind, resource }) => {
      if (kind !== 'unmanaged') return true;
      const identity = identityIn(line, resource.key);
      const isNew = !wanted.has(identity) && !reported.has(identity);
      reported.add(identity);
      return isNew;
    }),
  );
}

function identityIn({ spec, result, applied }: RunLine, key: string): string {
  const account = spec.account ?? result?.account ?? applied?.account ?? {};
  return identityHash({ adapter: spec.adapter, account, key });
}
