import type { UpstreamReport } from '../../../model/iac/upstream.ts';
import { isIncompleteLine, type LineReport } from '../../../model/run/report.ts';
import { listed } from '../../../text/quoted.ts';

/** Says what the plan of a line assumes about the lines that it depends on, and what it lacks. Names no value. */
export function upstreamText(line: LineReport, upstream: UpstreamReport): string {
  const { id, status } = line;
  const { changed, unknown = [], today = [], dataSources = [], error } = upstream;
  const lines = listed(changed);
  const applied = `${lines} ${verbOf(changed)} applied`;
  if (!isIncompleteLine(line)) return `Line ${id} is planned with the outputs that ${lines} will have.`;
  const isPlanned = status !== 'pending' || line.changes.length > 0;
  const through = dataSources.length > 0 ? `, through ${listed(dataSources)}` : '';
  return [
    isPlanned ? `The plan of line ${id} may differ once ${applied}.` : `Line ${id} cannot be planned until ${applied}.`,
    unknown.length > 0 && `It uses ${listed(unknown)}, which ${verbOf(unknown)} not known until then.`,
    today.length > 0 && `Whatever it reads of ${listed(today)}${through}${through && ','} is what exists today.`,
    error !== undefined && `The attempt ended with: ${error}`,
  ]
    .filter(Boolean)
    .join(' ');
}

const verbOf = (names: readonly string[]): string => (names.length === 1 ? 'is' : 'are');
