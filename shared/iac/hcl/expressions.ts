/** The grammar of HCL's expressions and templates. Each function throws `HclSyntaxError`. */
import { HclSyntaxError, type Scanner, type TemplateEnd } from './scanner.ts';
import type { Entry, Expression, Node } from './syntax.ts';

const binaryOperators = new Set(['||', '&&', '==', '!=', '<', '<=', '>', '>=', '+', '-', '*', '/', '%']);

const spanned = (scanner: Scanner, start: number, node: Node): Expression =>
  Object.assign(node, { start, end: scanner.at });

export function readExpression(scanner: Scanner): Expression {
  const condition = readOperation(scanner);
  if (!scanner.accept('?')) return condition;
  const branches = scanner.nested('same', () => {
    const first = readExpression(scanner);
    scanner.expect(':');
    return [first, readExpression(scanner)];
  });
  return spanned(scanner, condition.start, { kind: 'conditional', condition, branches });
}

function readOperation(scanner: Scanner): Expression {
  const { start } = scanner.peek();
  const operands: Expression[] = [];
  let hasOperator = false;
  for (;;) {
    while (scanner.accept('-') || scanner.accept('!')) hasOperator = true;
    const operand = readTraversal(scanner);
    operands.push(operand);
    if (!binaryOperators.has(scanner.peek().text))
      return hasOperator ? spanned(scanner, start, { kind: 'operation', operands }) : operand;
    scanner.take();
    hasOperator = true;
  }
}

function readTraversal(scanner: Scanner): Expression {
  const of = readTerm(scanner);
  const steps: (string | Expression)[] = [];
  for (;;) {
    if (scanner.accept('.')) steps.push(readAttributeStep(scanner));
    else if (scanner.accept('[')) steps.push(readEnclosed(scanner, ']', () => readIndex(scanner)));
    else return steps.length === 0 ? of : spanned(scanner, of.start, { kind: 'traversal', of, steps });
  }
}

/** A number is the old form of an index, as in `a.0.id`. */
function readAttributeStep(scanner: Scanner): string {
  const { kind, text } = scanner.peek();
  return kind === 'number' || text === '*' ? scanner.take().text : scanner.expectName();
}

const readIndex = (scanner: Scanner): string | Expression => (scanner.accept('*') ? '*' : readExpression(scanner));

function readEnclosed<T>(scanner: Scanner, closer: string, read: () => T): T {
  return scanner.nested('skip', () => {
    const content = read();
    scanner.expect(closer);
    return content;
  });
}

function readTerm(scanner: Scanner): Expression {
  const { kind, text, start } = scanner.peek();
  const term = (node: Node): Expression => spanned(scanner, start, node);
  if (kind === 'name') return term(readNamed(scanner));
  if (kind === 'number') return term({ kind: 'literal', text: scanner.take().text });
  if (kind === 'heredoc') {
    const marker = scanner.take().text.replace(/^<<-?/, '').trimEnd();
    return term({ kind: 'template', parts: readTemplate(scanner, { marker }), isHeredoc: true });
  }
  if (scanner.accept('"')) return term({ kind: 'template', parts: readTemplate(scanner, 'quote') });
  if (scanner.accept('(')) return term(readEnclosed(scanner, ')', () => readExpression(scanner)));
  if (scanner.accept('[')) return term(readEnclosed(scanner, ']', () => readList(scanner)));
  if (scanner.accept('{')) return term(readEnclosed(scanner, '}', () => readObject(scanner)));
  throw new HclSyntaxError(`unexpected ${text}`);
}

function readNamed(scanner: Scanner): Node {
  let name = scanner.expectName();
  while (scanner.accept('::')) name += `::${scanner.expectName()}`;
  if (scanner.accept('('))
    return { kind: 'call', name, args: readEnclosed(scanner, ')', () => readItems(scanner, ')')) };
  return /^(?:true|false|null)$/.test(name) ? { kind: 'literal', text: name } : { kind: 'name', name };
}

function readItems(scanner: Scanner, closer: string): Expression[] {
  const items: Expression[] = [];
  while (scanner.peek().text !== closer) {
    const item = readExpression(scanner);
    // An expanded list stands for any number of arguments.
    items.push(scanner.accept('...') ? spanned(scanner, item.start, { kind: 'operation', operands: [item] }) : item);
    if (!scanner.accept(',')) break;
  }
  return items;
}

const readList = (scanner: Scanner): Node =>
  scanner.accept('for') ? readFor(scanner) : { kind: 'list', items: readItems(scanner, ']') };

function readObject(scanner: Scanner): Node {
  if (scanner.accept('for')) return readFor(scanner);
  return scanner.nested('keep', () => {
    const entries: Entry[] = [];
    for (;;) {
      if (scanner.accept('\n')) continue;
      if (scanner.peek().text === '}') break;
      entries.push(readEntry(scanner));
      if (!scanner.accept(',') && !scanner.accept('\n')) break;
    }
    return { kind: 'object', entries };
  });
}

/** A bare name is the key itself. In parentheses it is a variable. */
function readEntry(scanner: Scanner): Entry {
  const isBare = scanner.peek().kind === 'name';
  const key = readExpression(scanner);
  if (!scanner.accept(':')) scanner.expect('=');
  const { start, end } = key;
  return {
    key: isBare && key.kind === 'name' ? { kind: 'text', text: key.name, start, end } : key,
    value: readExpression(scanner),
  };
}

function readFor(scanner: Scanner): Node {
  const operands = [readCollection(scanner)];
  scanner.expect(':');
  operands.push(readExpression(scanner));
  if (scanner.accept('=>')) operands.push(readExpression(scanner));
  scanner.accept('...');
  if (scanner.accept('if')) operands.push(readExpression(scanner));
  return { kind: 'for', operands };
}

/** Reads `key, value in collection`. */
function readCollection(scanner: Scanner): Expression {
  scanner.expectName();
  if (scanner.accept(',')) scanner.expectName();
  scanner.expect('in');
  return readExpression(scanner);
}

/** An interpolation or a directive. `~` at either end removes the white space on that side. */
interface Sequence {
  readonly keyword?: string;
  readonly expression?: Expression;
  readonly trimsBefore: boolean;
  readonly trimsAfter: boolean;
}

/** Reads what follows `${` or `%{`. */
export const readSequence = (scanner: Scanner, opens: string): Sequence =>
  readEnclosed(scanner, '}', () => {
    const trimsBefore = scanner.accept('~');
    const content = opens === '${' ? { expression: readExpression(scanner) } : readDirective(scanner);
    return { ...content, trimsBefore, trimsAfter: scanner.accept('~') };
  });

function readDirective(scanner: Scanner): Pick<Sequence, 'keyword' | 'expression'> {
  const keyword = scanner.expectName();
  if (keyword === 'if') return { keyword, expression: readExpression(scanner) };
  return keyword === 'for' ? { keyword, expression: readCollection(scanner) } : { keyword };
}

/** Reads the parts of a template, and its end. */
export function readTemplate(scanner: Scanner, until: TemplateEnd): Expression[] {
  let trimsNext = false;

  /** @param closers the directives that may end these parts. None if the template's end must. */
  function readParts(...closers: string[]): { readonly parts: Expression[]; readonly closer?: string } {
    const parts: Expression[] = [];
    for (;;) {
      const { text: whole, start, end, opens } = scanner.templateText(until);
      const sequence = opens && readSequence(scanner, opens);
      const rest = trimsNext ? whole.trimStart() : whole;
      const text = sequence?.trimsBefore ? rest.trimEnd() : rest;
      if (text !== '') parts.push({ kind: 'text', text, start, end });
      if (!sequence && closers.length === 0) return { parts };
      const { keyword, expression, trimsAfter = false } = sequence ?? {};
      trimsNext = trimsAfter;
      if (keyword !== undefined && closers.includes(keyword)) return { parts, closer: keyword };
      if (!expression) throw new HclSyntaxError('unbalanced directive');
      parts.push(
        keyword
          ? spanned(
              scanner,
              end,
              scanner.nested('same', () => readControlled(keyword, expression)),
            )
          : expression,
      );
    }
  }

  function readControlled(keyword: string, head: Expression): Node {
    const { at } = scanner;
    const template = (parts: Expression[]): Expression => spanned(scanner, at, { kind: 'template', parts });
    if (keyword === 'for') return { kind: 'for', operands: [head, template(readParts('endfor').parts)] };
    const { parts, closer } = readParts('else', 'endif');
    const branches = [template(parts), template(closer === 'else' ? readParts('endif').parts : [])];
    return { kind: 'conditional', condition: head, branches };
  }

  return readParts().parts;
}
