import { z } from 'zod';
import { busEvents, runEvents } from '../../events/bus-events.ts';

/**
 * The JSON Schema (draft 2020-12) of an event as EventBridge delivers it, with each `detail` under `$defs`. Additional
 * properties are allowed, because events may gain fields.
 */
export function eventsJsonSchema(): Record<string, unknown> {
  const events = { ...busEvents, ...runEvents };
  const types = Object.keys(events);
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'Lockkeeper events',
    type: 'object',
    properties: { source: { const: 'lockkeeper' }, 'detail-type': { enum: types } },
    required: ['source', 'detail-type', 'detail'],
    oneOf: types.map((type) => ({
      properties: { 'detail-type': { const: type }, detail: { $ref: `#/$defs/${type}` } },
    })),
    $defs: Object.fromEntries(Object.entries(events).map(([type, detail]) => [type, detailSchema(detail)])),
  };
}

function detailSchema(detail: z.ZodType): object {
  const { $schema: _, ...schema } = z.toJSONSchema(detail, {
    io: 'input',
    override({ jsonSchema }) {
      // The format and the type already say this.
      if (jsonSchema.format) delete jsonSchema.pattern;
      delete jsonSchema.minimum;
      delete jsonSchema.maximum;
    },
  });
  return schema;
}
