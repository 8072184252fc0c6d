/**
 * Owns the format of `AppliedValues.digests`: one record per resource, joined by dots. A record is 7 characters for the address, then 4 for the
 * path and 4 for the value of each attribute. All are the start of an HMAC in base64url.
 */
import { createHmac } from 'node:crypto';
import { documentForm, documentIn, isEmpty } from '../../../drift/readers/refresh/equivalence.ts';
import type { AttributePath } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, tryParseJson } from '../../../json/json-value.ts';
import { maxDigestsLength } from '../../../model/iac/state-facts.ts';
import type { StateFile } from './state-file.ts';

/** The digest of each value of a resource, by the digest of its path. */
export type ResourceDigests = ReadonlyMap<string, string>;
/** By the digest of the address. */
export type StateDigests = ReadonlyMap<string, ResourceDigests>;

export interface StoredResource {
  readonly values: Json | undefined;
  /** The addresses of the blocks that it depends on, also indirectly. */
  readonly dependencies: readonly string[];
}

/** The managed resources of a state file, by address. */
export const storedResources = ({ resources }: StateFile): Map<string, StoredResource> =>
  new Map(
    resources.flatMap(({ module, mode, type, name, instances }) =>
      instances
        .filter(({ deposed }) => mode === 'managed' && !deposed)
        .map(({ index_key: key, attributes, dependencies }) => [
          `${module ? `${module}.` : ''}${type}.${name}${key === undefined ? '' : `[${JSON.stringify(key)}]`}`,
          { values: attributes as Json, dependencies: Array.isArray(dependencies) ? dependencies.map(String) : [] },
        ]),
    ),
  );

/** An address of a plan as `storedResources` spells it. The tool quotes a key as HCL. */
export const storedAddress = (address: string): string =>
  address.replace(/\[("(?:[^"\\]|\\.)*")\]$/, (whole, quoted: string) => {
    const key = tryParseJson(quoted.replace(/([$%])\1\{/g, '$1{'));
    return key === undefined ? whole : `[${JSON.stringify(key)}]`;
  });

export interface Leaf {
  readonly segments: AttributePath;
  readonly value: Json;
  /** Equal for the forms that a refresh gives to one value. */
  readonly form: string;
}

/** The values below the maps of a resource, by path. A list is one value, because the items of a set have no position. Unset values are left out. */
export const leavesOf = (values: Json | undefined): Map<string, Leaf> =>
  new Map(leavesAt(values ?? null, []).map((leaf) => [JSON.stringify(leaf.segments), leaf]));

function leavesAt(given: Json, segments: AttributePath): Leaf[] {
  const value = untyped(given);
  if (isMap(value)) return Object.entries(value).flatMap(([name, member]) => leavesAt(member, [...segments, name]));
  const form = formOf(value);
  return form === '' ? [] : [{ segments, value, form }];
}

function formOf(given: Json): string {
  const value = untyped(given);
  if (!value || isEmpty(value)) return '';
  if (isList(value)) return `[${value.map(formOf)}]`;
  if (!isMap(value)) return documentIn(value) ? documentForm(documentIn(value) ?? null) : JSON.stringify(value);
  const members = Object.entries(value).map(([name, member]) => [JSON.stringify(name), formOf(member)]);
  return members
    .flatMap(([name, form]) => (form === '' ? [] : `${name}:(${form})`))
    .sort()
    .join();
}

const typeNames: readonly unknown[] = ['string', 'number', 'bool', 'dynamic', 'list', 'set', 'map', 'object', 'tuple'];

/** A state file keeps an attribute of any type as `{ value, type }`. A plan has only the value. */
function untyped(value: Json): Json {
  if (!isMap(value) || Object.keys(value).sort().join() !== 'type,value') return value;
  return typeNames.includes([value['type']].flat()[0]) ? untyped(value['value'] ?? null) : value;
}

export interface Digester {
  /** Identifies the key. */
  readonly id: string;
  address(address: string): string;
  path(path: string): string;
  resource(values: Json | undefined): ResourceDigests;
  state(resources: ReadonlyMap<string, StoredResource>): StateDigests;
}

/** @param key in base64. @param isCoarse whether a resource counts as one value. */
export function digester(key: string, isCoarse = false): Digester {
  const bytes = Buffer.from(key, 'base64');
  const mac = (length: number, ...parts: string[]): string =>
    createHmac('sha256', bytes).update(JSON.stringify(parts)).digest('base64url').slice(0, length);
  const address = (text: string): string => mac(7, 'address', text);
  const path = (text: string): string => mac(4, 'path', text);
  function resource(values: Json | undefined): ResourceDigests {
    if (isCoarse) return new Map([['____', mac(4, 'resource', formOf(values ?? null))]]);
    return new Map([...leavesOf(values)].map(([at, { form }]) => [path(at), mac(4, 'value', at, form)]));
  }
  return {
    id: mac(8, 'id'),
    address,
    path,
    resource,
    state: (resources) => new Map([...resources].map(([at, { values }]) => [address(at), resource(values)])),
  };
}

/** Whether the state has too many values for a digest of each. */
export const needsCoarseDigests = (resources: ReadonlyMap<string, StoredResource>): boolean =>
  [...resources.values()].reduce((sum, { values }) => sum + 8 + 8 * leavesOf(values).size, 0) > maxDigestsLength;

export const encodeDigests = (state: StateDigests): string =>
  [...state].map(([address, values]) => address + [...values].flat().join('')).join('.');

export function decodeDigests(text: string): StateDigests {
  const valuesIn = (record: string): ResourceDigests =>
    new Map((record.slice(7).match(/.{8}/g) ?? []).map((pair) => [pair.slice(0, 4), pair.slice(4)]));
  return new Map(text.split('.').flatMap((record) => (record ? [[record.slice(0, 7), valuesIn(record)]] : [])));
}
