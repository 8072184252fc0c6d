/** Reads one file of a stack for the walk. */
import { parseHcl } from '../hcl/parse.ts';
import { attributesIn, type HclFile, nodesIn, type Span } from '../hcl/syntax.ts';
import { isProse } from './references.ts';
import { withoutComments } from './text-references.ts';

export interface SourceFile {
  /** Without comments. */
  readonly text: string;
  readonly hcl?: HclFile;
}

const hclFile = /\.(?:tf|tofu|tfvars|hcl)(?:\.json)?$/;

export function sourceFile(name: string, text: string): SourceFile {
  if (!hclFile.test(name)) return { text: withoutComments(text) };
  const hcl = parseHcl(name, text);
  if (name.endsWith('.json')) return { text, hcl };
  return { text: hcl.errorLine === undefined ? codeOf(text, hcl) : withoutComments(text), hcl };
}

/** Leaves out comments, descriptions, and the comments of scripts in heredocs. */
function codeOf(text: string, file: HclFile): string {
  const attributes = attributesIn(file);
  const prose = attributes.flatMap(([name, value]) => (isProse(name, value) ? [value] : []));
  const scripts = nodesIn(attributes.map(([, value]) => value))
    .flatMap((node) => (node.kind === 'template' && node.isHeredoc ? node.parts : []))
    .filter(({ kind }) => kind === 'text');
  const edits = [
    ...[...file.comments, ...prose].map((span): [Span, string] => [span, '']),
    // `#` starts a comment only after a space, so the character before the span is read too.
    ...scripts.map((span): [Span, string] => [span, withoutComments(text.slice(span.start - 1, span.end)).slice(1)]),
  ].sort(([a], [b]) => a.start - b.start);
  let [code, at] = ['', 0];
  for (const [{ start, end }, replacement] of edits) {
    if (start < at) continue;
    code += text.slice(at, start) + replacement;
    at = end;
  }
  return code + text.slice(at);
}
