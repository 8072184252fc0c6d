import type { PlannedLine, PlannedValue } from '../plan.ts';
import { secrets } from '../plan.ts';
import type { PropertyState } from '../state.ts';
import { shaOf } from '../state.ts';

/** After a complete apply, every planned resource exists with its planned value. `keep` allows any value. */
export function notAsPlanned(stage: PropertyState): string[] {
  const { plan, harness } = stage;
  return plan.flatMap((line) =>
    Object.entries(line.things).flatMap(([name, said]) => {
      const thing = harness.provider.find(name);
      if (!thing) return [`as planned: ${name} of line ${line.id} is not there`];
      const wanted = wantedOf(stage, said);
      return wanted === undefined || wanted === thing.value
        ? []
        : [`as planned: ${name} of line ${line.id} is ${thing.value} and not ${wanted}`];
    }),
  );
}

function wantedOf(stage: PropertyState, said: PlannedValue): string | undefined {
  if ('text' in said) return said.text;
  if ('secret' in said) return secrets[said.secret];
  if ('keep' in said) return undefined;
  if (said.output === 'url') return `https://${shaOf(stage).slice(0, 7)}.example.test`;
  const from = stage.plan.find(({ id }) => id === said.from) as PlannedLine;
  const first = stage.harness.provider.find(Object.keys(from.things)[0] as string);
  if (!first) return undefined;
  return said.output === 'id' ? first.id : said.output === 'token' ? `token-of-${first.id}` : first.value;
}
