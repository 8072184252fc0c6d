/** What `match: { schema: loss }` knows about a line. */

import type { PlannedLine } from '../../model/approval/plan-document.ts';
import type { SchemaFacts } from '../../model/approval/plan-facts.ts';
import { commandJobOf, commandSettingsOf } from '../../model/kinds/command.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import type { SchemaForecast } from '../../model/schema/forecast.ts';
import { hasRisks, risksOf, type SchemaRisks } from '../../model/schema/risks.ts';
import { forecastRiskText, riskText } from '../../render/text/approval/risk-text.ts';

const causesOf = ({ losses, omitted, unrehearsed }: SchemaRisks): SchemaFacts['causes'] => [
  ...(losses || omitted ? (['loss'] as const) : []),
  ...(unrehearsed ? (['unrehearsed'] as const) : []),
];

/** Undefined if the forecast has nothing that could match, now or later. */
export function factsOfForecast(forecast: SchemaForecast | undefined): SchemaFacts | undefined {
  const risks = risksOf(forecast);
  if (forecast && hasRisks(risks)) return { causes: causesOf(risks), text: forecastRiskText(forecast) };
  return forecast?.unrehearsed && { causes: [], text: 'its migrations have yet to be rehearsed' };
}

const withoutForecast: SchemaFacts = {
  causes: ['unrehearsed'],
  text: 'its migrations were not rehearsed, because the plan has no record of what they do',
};

/**
 * For a plan whose digest does not cover its risks, because it was made before the rule. They are read from the run's line,
 * which is as safe as the digest in the run's item. Versions up to 0.3.0 stored none, and an apply replaces them.
 */
export function factsOfStoredLine(registry: OpRegistry, run: Run, line: RunLine | undefined): SchemaFacts | undefined {
  if (!line) return withoutForecast;
  const { spec, result } = line;
  const forecast = commandJobOf(result)?.forecast;
  if (forecast) return factsOfForecast(forecast);
  if (!registry.find(spec.adapter, spec.op)?.command?.of(spec.params).migrations) return undefined;
  const isListed = commandSettingsOf(spec)?.history?.pending !== undefined || traitsOf(run).appliesReleased;
  const hasNonePending = isPlanning(line)
    ? result !== undefined && isListed
    : result?.status === 'applied' || result?.status === 'unchanged';
  return hasNonePending ? undefined : withoutForecast;
}

export interface SchemaSubject extends SchemaFacts {
  /** The plan's digest does not cover these facts, so a decision made elsewhere may not have seen them. */
  readonly isUnbound?: true;
}

/** Stored facts give the words. They cannot take away a risk that the digest covers. */
export function schemaSubject(
  { schema: bound }: PlannedLine,
  facts: SchemaFacts | undefined,
): SchemaSubject | undefined {
  if (!bound) return facts && { ...facts, isUnbound: true };
  // mutation-point: rules.bound-risks
  if (hasRisks(bound) && !facts?.causes.length) return { causes: causesOf(bound), text: riskText(bound) };
  return facts;
}

/** An op can declare that it migrates a schema, but nothing tells what it does to it. */
export const unreadMigration: SchemaSubject = {
  causes: ['unrehearsed'],
  text: 'its change to the schema was not rehearsed',
};
