/** Reads the state file that `state pull` prints. Unlike `show -json`, that starts no provider, but it does not mark every secret. */

import { z } from 'zod';
import { orUndefined } from '../../../errors/error.ts';
import { inputBytes } from '../../../json/input-bytes.ts';
import { isPlainMap, type Json, type JsonMap, jsonEquals, tryParseObject } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { StateVersion } from '../../../model/iac/tool-work.ts';

const instance = z.looseObject({
  index_key: z.union([z.number(), z.string()]).optional(),
  status: z.string().optional(),
  deposed: z.string().optional(),
});
const resource = z.looseObject({
  module: z.string().optional(),
  mode: z.string(),
  type: z.string(),
  name: z.string(),
  instances: z.array(instance),
});
const stateFile = z.looseObject({
  version: z.literal(4),
  outputs: z.custom<JsonMap>(isPlainMap),
  resources: z.array(resource),
});

export type StateFile = z.infer<typeof stateFile>;

/** Undefined for an empty, encrypted or unknown format. */
export function parseStateFile(text: string | undefined): StateFile | undefined {
  return text ? orUndefined(() => stateFile.parse(parseJson(inputBytes(Buffer.from(text))))) : undefined;
}

/** Whether saving `next` over `saved` would record nothing that a later run needs. */
export const isSameRecord = (saved: StateFile, next: StateFile): boolean =>
  jsonEquals(lastingPart(saved), lastingPart(next));

/** Every plan reads data sources and evaluates checks again, so their results are left out. */
export function lastingPart({ terraform_version: _version, check_results: _checks, ...state }: StateFile): Json {
  const resources = state.resources.map((block) =>
    block.mode === 'data'
      ? { ...block, instances: block.instances.map(({ attributes: _values, ...rest }) => rest) }
      : block,
  );
  return { ...state, resources } as Json;
}

/** The tool escapes other keys in an address, in ways that depend on its version. */
const isPlainKey = (key: string): boolean => /^[ -~]*$/.test(key) && !/["\\]|[$%]\{/.test(key);

/**
 * The state's outputs and resource addresses in the form of `show -json`, without the resources' values.
 * @returns undefined if only the tool can spell an address.
 */
export function outlineOf({ outputs, resources }: StateFile): Json | undefined {
  const managed = resources.filter(({ mode }) => mode === 'managed');
  const keys = managed.flatMap(({ instances }) => instances.map(({ index_key }) => index_key));
  if (keys.some((key) => typeof key === 'string' && !isPlainKey(key))) return undefined;
  const objects = managed.flatMap(({ module, mode, type, name, instances }) =>
    instances.map(({ index_key: key, status, deposed }) => ({
      address: `${module ? `${module}.` : ''}${type}.${name}${key === undefined ? '' : `[${JSON.stringify(key)}]`}`,
      mode,
      type,
      tainted: status === 'tainted',
      ...(deposed ? { deposed_key: deposed } : {}),
    })),
  );
  return { values: { outputs, root_module: { resources: objects } } };
}

/** Extracts lineage and serial from `state pull`. Returns undefined for empty output (no state yet) or invalid output. */
export function parseStateVersion(pulled: string): StateVersion | undefined {
  const { lineage, serial } = tryParseObject(pulled) ?? {};
  return typeof lineage === 'string' && lineage !== '' && typeof serial === 'number' && Number.isSafeInteger(serial)
    ? { lineage, serial }
    : undefined;
}

/** Two absent states count as the same. */
export const sameState = (first: StateVersion | undefined, other: StateVersion | undefined): boolean =>
  first?.lineage === other?.lineage && first?.serial === other?.serial;
