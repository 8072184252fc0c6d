/** Reads a YAML file into plain data with source positions. Shared by the plan and policy parsers. */
import type { Problem } from '../errors/error.ts';
import { parseYamlDocument } from './document.ts';
import type { FileKind } from './file-kind.ts';
import { fileText } from './text.ts';
import { type YamlTree, yamlTree } from './tree.ts';
import type { ChooseReading } from './unquoted.ts';

/** Invalid YAML yields `problems`. Errors within a parsed document are in `tree.problems`. */
export type YamlRead = { readonly tree: YamlTree; readonly hash: string } | { readonly problems: readonly Problem[] };

/** A local run reads its plan twice in one process. The reference is weak, because a large document takes many times the file's size. */
let lastParse: { readonly key: string; readonly result: WeakRef<ReturnType<typeof parseYamlDocument>> } | undefined;

/** Never throws. `file` is the name in messages; `hash` is the SHA-256 of the bytes, hex. */
export function readYaml(bytes: Uint8Array | string, file: string, kind: FileKind, choose?: ChooseReading): YamlRead {
  const text = fileText(bytes, file, kind);
  if ('problem' in text) return { problems: [text.problem] };
  const key = `${text.hash} ${kind.noun} ${file}`;
  const parsed = (lastParse?.key === key && lastParse.result.deref()) || parseYamlDocument(text.text, file, kind);
  lastParse = { key, result: new WeakRef(parsed) };
  const { document, problems } = parsed;
  return document === undefined ? { problems } : { tree: yamlTree(document, choose), hash: text.hash };
}
