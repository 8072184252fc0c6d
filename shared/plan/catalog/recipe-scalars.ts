import type { OpRegistry } from '../../model/op/op.ts';
import { valueAt } from '../../yaml/shape-problems.ts';
import { type ChooseReading, readingBySchema } from '../../yaml/unquoted.ts';
import { recipeSchema } from '../recipes/schema.ts';

/** Reads a recipe's unquoted numbers and booleans as a plan would read them in the same place of an HTTP line. */
export function recipeScalarReading(registry: OpRegistry): ChooseReading {
  const schema = recipeSchema();
  return (scalar, path, root) => {
    const [section, name = '', part, ...inner] = path;
    const provider = registry.find('http', 'resource')?.provider;
    if (section === 'api' && provider) return readingBySchema(provider, path, scalar);
    if (section === 'ops' && part === 'params' && ['default', 'example', 'enum'].includes(String(inner[1]))) {
      const type = valueAt(root, [...path.slice(0, 4), 'type']);
      if (type === 'string') return 'text';
      return (type === 'list' || type === 'map') && !scalar.roundTrips ? 'ambiguous' : 'parsed';
    }
    const op =
      section === 'ops' && part === 'http'
        ? registry.find('http', String(valueAt(root, ['ops', name, 'kind'])))
        : undefined;
    if (!op) return readingBySchema(schema, path, scalar);
    // A part that prints as it was typed keeps its type, and so the recipe its stored hash.
    if (inner.at(-2) === 'join') return scalar.roundTrips ? 'parsed' : 'text';
    const reading = readingBySchema(op.params, inner, scalar);
    if (reading !== 'ambiguous') return reading;
    const line = { ...(valueAt(root, ['ops', name, 'http']) as object), api: 'api' };
    return op.keepsType?.({ path: inner, value: scalar.value, source: scalar.source, line, block: root })
      ? reading
      : 'text';
  };
}
