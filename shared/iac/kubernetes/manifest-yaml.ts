/** Splits a manifest into documents, and reads them as kubectl does. */
import { LineCounter, parseAllDocuments } from 'yaml';
import { orUndefined } from '../../errors/error.ts';
import type { Json } from '../../json/json-value.ts';
import { parseJson } from '../../json/parse-json.ts';
import { GoYamlError, goValueReader } from '../../yaml/go-value.ts';
import { aliasTargets } from '../../yaml/map.ts';
import { standardYaml } from './lenient-yaml.ts';

/** The message never quotes the manifest, which may hold secrets. */
export class ManifestError extends Error {}

export interface ManifestDocument {
  readonly value: Json;
  readonly line: number;
}

/** Reads YAML documents, or JSON documents one after another. @throws ManifestError */
export function readDocuments(text: string, origin: string): ManifestDocument[] {
  const json = orUndefined(() => jsonDocuments(text));
  if (json) return json;
  // kubectl ends the last line, and decodes each document apart, so each may have a byte order mark.
  const yaml = text
    .replace(/\r\n?|\u0085/g, '\n')
    .replace(/^(---.*\n)\uFEFF/gm, '$1')
    .replace(/(?<!\n)$/, '\n');
  return orUndefined(() => yamlDocuments(yaml, origin)) ?? yamlDocuments(standardYaml(yaml), origin);
}

/** Undefined, or throws, for anything but a series of JSON objects. */
function jsonDocuments(text: string): ManifestDocument[] | undefined {
  if (!/^\s*\{/.test(text)) return undefined;
  const documents: ManifestDocument[] = [];
  let [depth, start, line, firstLine, inString] = [0, 0, 1, 1, false];
  for (const { 0: token, index } of text.matchAll(/\\.|["{}\n]/g)) {
    if (token === '"') inString = !inString;
    if (inString) continue;
    if (token === '\n') line++;
    if (token === '{' && depth++ === 0) firstLine = line;
    if (token !== '}' || --depth > 0) continue;
    documents.push({ value: parseJson(Buffer.from(text.slice(start, index + 1))), line: firstLine });
    start = index + 1;
  }
  return text.slice(start).trim() === '' ? documents : undefined;
}

function yamlDocuments(text: string, origin: string): ManifestDocument[] {
  const lineCounter = new LineCounter();
  const options = { schema: 'failsafe', resolveKnownTags: false, uniqueKeys: false, prettyErrors: false } as const;
  const documents = parseAllDocuments(text, { ...options, logLevel: 'error', lineCounter });
  const invalid = (offset: number, problem: string): ManifestError =>
    new ManifestError(`${origin} is not valid YAML at line ${lineCounter.linePos(offset).line} (${problem}).`);
  // Kubernetes needs no space before a comment.
  const mistake = documents
    .flatMap(({ errors }) => errors)
    .find(({ code, pos }) => code !== 'MISSING_CHAR' || text[pos[0]] !== '#');
  if (mistake)
    throw invalid(Math.min(mistake.pos[0], text.length - 1), mistake.code.toLowerCase().replaceAll('_', ' '));
  const read = goValueReader(text, new Map(documents.flatMap(({ contents }) => [...aliasTargets(contents).targets])));
  return documents.map(({ contents }) => {
    const start = contents?.range[0] ?? 0;
    try {
      return { value: read(contents), line: lineCounter.linePos(start).line };
    } catch (error) {
      if (error instanceof RangeError) throw invalid(start, 'nested too deeply');
      throw error instanceof GoYamlError ? invalid(error.offset, error.message) : error;
    }
  });
}
