/** The ledger lacks the parts of a root that was last applied by hand or by an earlier version. A run that has read that root knows them. */

import { setPartsApart } from '../../drift/format/set-apart.ts';
import { stackJobOf } from '../../model/kinds/stack.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { ScannedLine, ScannedResource } from '../../model/scan/scanned-line.ts';

/** The ids of the parts that the lines' stacks manage on resources of other stacks. */
export const partsOfRun = (lines: readonly RunLine[]): ReadonlySet<string> =>
  new Set(lines.flatMap(({ result, applied }) => [result, applied].flatMap((ended) => stackJobOf(ended)?.parts ?? [])));

/** Sets those parts apart in the results of a scan. */
export function withPartsOfScan(lines: readonly RunLine[]): readonly RunLine[] {
  const managed = partsOfRun(lines);
  return lines.map((line) =>
    line.result?.scanned && managed.size > 0
      ? { ...line, result: { ...line.result, scanned: withoutParts(line.result.scanned, managed) } }
      : line,
  );
}

function withoutParts(scanned: ScannedLine, managed: ReadonlySet<string>): ScannedLine {
  const { stack } = scanned;
  if (!stack) return scanned;
  const records = stack.records.map((record) => setPartsApart(record, 'sibling', (part) => managed.has(part)));
  const changed = new Map(records.filter((one, at) => one !== stack.records[at]).map((one) => [one.address, one]));
  const resources = scanned.resources.flatMap((resource) => {
    const record = changed.get(resource.label);
    return record
      ? narrowed(
          resource,
          (record.attributes ?? []).map(({ path }) => path),
        )
      : [resource];
  });
  return { ...scanned, resources, stack: { ...stack, records } };
}

/** @param left the paths that have still drifted. */
function narrowed(resource: ScannedResource, left: readonly string[]): ScannedResource[] {
  const { drifted: _drifted, fingerprint: _fingerprint, change, ...rest } = resource;
  if (resource.pending || !change) return [left.length > 0 ? resource : { ...rest, ...(change && { change }) }];
  if (left.length === 0) return rest.effect || rest.ignored ? [rest] : [];
  return [{ ...resource, change: { ...change, fields: change.fields.filter(({ path }) => left.includes(path)) } }];
}
