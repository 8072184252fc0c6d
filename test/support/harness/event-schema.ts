/** Imports none of the product, so that all mutants in a process share the compiled schema. */
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { fullFormats } from 'ajv-formats/dist/formats.js';

export interface BusEvent {
  readonly source: string;
  readonly 'detail-type': string;
  readonly detail: Readonly<Record<string, unknown>>;
}

const schema = JSON.parse(readFileSync(new URL('../../../docs/events.schema.json', import.meta.url), 'utf8'));
const validate = new Ajv2020({ formats: fullFormats }).compile(schema);

/** What the published schema objects to, and any field that it does not describe. */
export function faultsOfEvent(event: BusEvent): unknown[] {
  const described = Object.keys(schema.$defs[event['detail-type']]?.properties ?? {});
  const unknown = Object.keys(event.detail).filter((name) => !described.includes(name));
  return [...(validate(event) ? [] : (validate.errors ?? [])), ...unknown];
}
