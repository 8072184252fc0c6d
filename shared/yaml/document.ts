/** Parses one YAML 1.2 document. The `yaml` library's error messages are replaced, because they can quote secret values. */
import { Composer, type Document, isScalar, LineCounter, type ParsedNode, Parser, visit, type YAMLError } from 'yaml';
import type { Position, Problem } from '../errors/error.ts';
import { MAX_DEPTH, tooDeepAt } from './depth.ts';
import type { FileKind } from './file-kind.ts';
import { pasteMistake } from './paste-mistakes.ts';

export interface YamlDocument {
  readonly text: string;
  readonly root: ParsedNode | null;
  readonly kind: FileKind;
  /** Position of an offset into the text; columns count UTF-16 units. */
  position(offset: number): Position;
}

/** Later errors are usually caused by the first few. */
const MAX_ERRORS = 50;

export function parseYamlDocument(
  text: string,
  file: string,
  kind: FileKind,
): { readonly document?: YamlDocument; readonly problems: readonly Problem[] } {
  const lines = new LineCounter();
  const position = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { file, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const refused = (message: string, offset: number) => ({
    problems: [{ code: kind.codes.syntax, message, at: position(offset) }],
  });

  const tokens = [...new Parser(lines.addNewLine).parse(text)];
  const directive = tokens.find((token) => token.type === 'directive' && !/^%YAML\s+1\.2\s*$/.test(token.source));
  if (directive !== undefined)
    return refused('only the `%YAML 1.2` directive is supported: remove this line', directive.offset);
  const tooDeep = tooDeepAt(tokens);
  if (tooDeep !== undefined)
    return refused(`maps and lists may nest at most ${MAX_DEPTH} levels deep: reduce the nesting`, tooDeep);

  const composer = new Composer({
    version: '1.2',
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'silent',
  });
  const [document, second] = firstTwo(composer.compose(tokens, true, text.length));
  if (document === undefined) return { document: { text, root: null, kind, position }, problems: [] };
  // The library warns only about tags. Treat those as errors, because it would guess the value's type.
  const errors: readonly YAMLError[] = [...document.errors, ...document.warnings].slice(0, MAX_ERRORS);
  // A file in which no key is recognised parses as one long text.
  const firstError =
    errors.length === 0 && isScalar(document.contents)
      ? document.contents.range[0]
      : Math.min(...errors.map(({ pos }) => pos[0]));
  const cause = Number.isFinite(firstError) ? pasteMistake(text, firstError) : undefined;
  if (cause !== undefined) return refused(...cause);
  if (errors.length > 0)
    return { problems: errors.flatMap((error) => refused(...explainError(error, document)).problems) };
  // A trailing `---` does not count as a second document.
  if (second !== undefined && text.slice(second.range[0]).trim() !== '---')
    return refused('a second YAML document starts here: keep one', second.range[0]);
  return { document: { text, root: document.contents, kind, position }, problems: [] };
}

function firstTwo<T>(items: Iterable<T>): T[] {
  const taken: T[] = [];
  for (const item of items) {
    taken.push(item);
    if (taken.length === 2) break;
  }
  return taken;
}

/** Returns a message with a suggested fix, and the most useful offset. */
function explainError(error: YAMLError, document: Document): [message: string, offset: number] {
  const at = error.pos[0];
  const quote = error.code === 'MISSING_CHAR' ? unclosedQuote(document, at) : undefined;
  if (quote !== undefined) return ['the quote that opens here is never closed: close it', quote];
  return [
    explanations[error.code] ??
      'invalid YAML: check the preceding lines for a missing quote or bracket, or wrong indentation',
    at,
  ];
}

const misplacedAnchor = 'misplaced anchor or alias: put one `&name` before its value, and use `*name` on its own';
const explanations: { readonly [code in YAMLError['code']]?: string } = {
  TAB_AS_INDENT: 'the indentation contains a tab: indent with spaces',
  MISSING_CHAR: 'a closing character, or the `:` after a key, is missing before this position',
  BAD_INDENT: 'wrong indentation: align the keys of a map and the `-` of a list, and close all brackets',
  BLOCK_AS_IMPLICIT_KEY:
    'this value contains `: ` or is followed by an indented key: put it in quotes, or fix the indentation',
  MULTILINE_IMPLICIT_KEY: 'a key spans several lines: write it on one, or fix the indentation',
  KEY_OVER_1024_CHARS: 'a key is longer than 1,024 characters: shorten it',
  BAD_SCALAR_START: 'an unquoted value may not start with this character: put the value in quotes',
  BAD_DQ_ESCAPE: 'this backslash escape does not exist: double the backslash, or use single quotes',
  ALIAS_PROPS: misplacedAnchor,
  BAD_ALIAS: misplacedAnchor,
  MULTIPLE_ANCHORS: misplacedAnchor,
  BAD_PROP_ORDER: misplacedAnchor,
  MULTIPLE_TAGS: 'a value has two tags: remove them',
  TAG_RESOLVE_FAILED:
    'this tag is unknown or does not match its value: remove it, or put text that starts with `!` in quotes',
  BLOCK_IN_FLOW: 'block syntax is not allowed inside `[ ]` or `{ }`: use brackets or quotes',
};

/** Finds the opening quote, which is more useful than the end of the file where the parser reports the error. */
function unclosedQuote(document: Document, end: number): number | undefined {
  let start: number | undefined;
  visit(document, {
    Scalar: (_, { type, range }) => {
      if ((type === 'QUOTE_DOUBLE' || type === 'QUOTE_SINGLE') && range && range[0] < end && range[2] >= end)
        start = range[0];
    },
  });
  return start;
}
