/** Says in a few clauses why a rule on losses matches a line. */

import { isLoss } from '../../../model/schema/difference.ts';
import type { MigrationList, SchemaForecast } from '../../../model/schema/forecast.ts';
import { risksOf, type SchemaRisks } from '../../../model/schema/risks.ts';
import { quoted } from '../../../text/quoted.ts';
import { count } from '../labels.ts';
import { schemaChangeText } from '../schema-text.ts';

/** Such as "drops `users.legacy`, about 50,000 rows; sql/4_x.sql was not rehearsed". Empty if there is no risk. */
export function forecastRiskText(forecast: SchemaForecast): string {
  const risks = risksOf(forecast);
  const changes = forecast.evidence.flatMap(({ source, difference }) =>
    difference.changes.filter(isLoss).map((change) => ({ change, source })),
  );
  const byLoss = Map.groupBy(changes, ({ change: { is, kind, name } }) => `${is} ${kind} ${name}`);
  const losses = [...byLoss.values()]
    .flatMap((same) => same.slice(0, 1))
    .map(({ change, source }) =>
      schemaChangeText(change, { rowsOf: source.is === 'upstream' ? source.environment : undefined }),
    );
  const why = risks.unrehearsed && forecast.unrehearsed?.why;
  return `${clauses(losses, risks, 3)}${why ? `, because ${why}` : ''}`;
}

/** Without row estimates, so the text stays the same for as long as the risks do. */
export const riskText = (risks: SchemaRisks): string =>
  clauses(
    (risks.losses ?? []).map(
      ({ is, kind, name }) => `${is === 'emptied' ? 'empties' : 'drops'} ${kind} ${quoted(name)}`,
    ),
    risks,
    20,
  );

function clauses(losses: readonly string[], { omitted = 0, unrehearsed }: SchemaRisks, most: number): string {
  const more = omitted + Math.max(losses.length - most, 0);
  return [
    ...losses.slice(0, most),
    ...(more > 0 ? [`drops or empties ${count(more, 'more object')}`] : []),
    ...(unrehearsed ? [`${namedFiles(unrehearsed, most)} not rehearsed`] : []),
  ].join('; ');
}

/** With its verb. */
function namedFiles({ paths, total }: MigrationList, most: number): string {
  const shown = paths.slice(0, most);
  if (shown.length === 0) return 'its migrations were';
  const more = total > shown.length ? ` and ${total - shown.length} more` : '';
  return `${shown.join(', ')}${more} ${total === 1 ? 'was' : 'were'}`;
}
