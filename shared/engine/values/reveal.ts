import { holdsSensitive, isSensitivePath } from '../../drift/format/masking.ts';
import { mayShow, parseShowPattern } from '../../drift/readers/parsing/show.ts';
import { parseAttributePath } from '../../json/attribute-path.ts';
import type { FieldChange, ResourceChange } from '../../model/op/resource.ts';
import { isAtOrBelow } from '../../model/scan/ignored.ts';
import { hasUrlPassword } from '../../redact/url-passwords.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';

/**
 * Reveals the live values of attributes listed in `drift.show`, if the plan sets them to a literal. A value stays hidden if its path or
 * content looks sensitive or it contains a known secret.
 * @param shows attribute paths, each including its descendants.
 */
export function revealListedValues(
  { redactor }: Pick<WorkerPorts, 'redactor'>,
  shows: readonly string[],
  change: ResourceChange,
): ResourceChange {
  if (shows.length === 0) return change;
  const patterns = shows.flatMap((at) => parseShowPattern(`*#${at}`) ?? []);
  const isListed = (path: string) =>
    shows.some((at) => isAtOrBelow(path, at)) || mayShow(patterns, '', parseAttributePath(path) ?? []);
  const shown = (field: FieldChange): FieldChange => {
    const { path, before, after, live } = field;
    if (live === undefined || before.state !== 'sensitive' || after.state !== 'literal' || !isListed(path))
      return field;
    const value = live();
    const secret =
      isSensitivePath(path) ||
      holdsSensitive(value) ||
      hasUrlPassword(String(value)) ||
      redactor.contains(String(value));
    return secret ? field : { ...field, before: { state: 'literal', value } };
  };
  return { ...change, fields: change.fields.map(shown) };
}
