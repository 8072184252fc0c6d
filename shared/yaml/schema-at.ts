import { z } from 'zod';

/** Lists the keys allowed at a path, across all union branches, for spelling suggestions. Empty for records and unknown paths. */
export function knownKeys(schema: z.ZodType, path: readonly PropertyKey[]): readonly string[] {
  return [
    ...new Set(schemasAt(schema, path).flatMap((one) => (one instanceof z.ZodObject ? Object.keys(one.shape) : []))),
  ];
}

/** Returns the first `examples` entry of the schema at a path, if any. */
export function exampleAt(schema: z.ZodType, path: readonly PropertyKey[]): string | undefined {
  const [example] = schemasAt(schema, path).flatMap((one) => one.meta()?.['examples'] ?? []);
  return typeof example === 'string' ? example : undefined;
}

/** Returns the description of the key at a path, if any. */
export function descriptionAt(schema: z.ZodType, path: readonly PropertyKey[]): string | undefined {
  const declared = schemasAt(schema, path.slice(0, -1)).flatMap((parent) => childSchemas(parent, path.at(-1) ?? ''));
  return declared.find(({ description }) => description !== undefined)?.description;
}

/** Every schema that a value at a path may match. */
export function schemasAt(schema: z.ZodType, path: readonly PropertyKey[]): readonly z.ZodType[] {
  let current: readonly z.ZodType[] = unwrap(schema);
  for (const step of path) current = current.flatMap((one) => childSchemas(one, step)).flatMap(unwrap);
  return current;
}

function childSchemas(schema: z.ZodType, step: PropertyKey): readonly z.ZodType[] {
  if (schema instanceof z.ZodObject) {
    const found = Object.hasOwn(schema.shape, step) ? schema.shape[String(step)] : undefined;
    return found === undefined ? [] : [found as z.ZodType];
  }
  if (schema instanceof z.ZodRecord) return [schema.valueType as z.ZodType];
  if (schema instanceof z.ZodArray) return [schema.element as z.ZodType];
  return [];
}

/** Unwraps optional, default, union and similar wrappers to their underlying schemas. */
function unwrap(schema: z.ZodType): readonly z.ZodType[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable || schema instanceof z.ZodReadonly)
    return unwrap(schema.unwrap() as z.ZodType);
  if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault || schema instanceof z.ZodLazy)
    return unwrap(schema.unwrap() as z.ZodType);
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => unwrap(option as z.ZodType));
  if (schema instanceof z.ZodIntersection)
    return [schema.def.left, schema.def.right].flatMap((side) => unwrap(side as z.ZodType));
  // `z.preprocess` puts its function first.
  if (schema instanceof z.ZodPipe)
    return unwrap((schema.in instanceof z.ZodTransform ? schema.out : schema.in) as z.ZodType);
  return [schema];
}
