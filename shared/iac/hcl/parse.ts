/**
 * The parser of HCL, for Terraform, OpenTofu, Terragrunt and Terramate. It takes linear time and never throws.
 * It accepts a little more than HCL does, because the tool itself reports syntax errors.
 */
import { readExpression, readSequence, readTemplate } from './expressions.ts';
import { parseJsonSyntax } from './json-syntax.ts';
import { HclSyntaxError, Scanner } from './scanner.ts';
import { type Block, type Body, constantOf, type Expression, type HclFile } from './syntax.ts';

/** Reads HCL, or its JSON syntax if the name ends in `.json`. */
export const parseHcl = (name: string, text: string): HclFile =>
  name.endsWith('.json')
    ? parseJsonSyntax(text, name.includes('.tfvars') ? 'values' : 'configuration')
    : parseNative(text);

/** A file with more errors is not HCL, and the rest of it is left unread. */
const maxErrors = 100;

function parseNative(text: string): HclFile {
  const scanner = new Scanner(text);
  const errors: number[] = [];

  /** After an error, it goes on with the next line. */
  function readBody(closer: '}' | ''): Body {
    const [attributes, blocks] = [new Map<string, Expression>(), [] as Block[]];
    while (errors.length < maxErrors) {
      try {
        if (scanner.accept('\n')) continue;
        if (scanner.accept(closer)) break;
        const { start } = scanner.peek();
        const name = scanner.expectName();
        if (scanner.accept('=')) attributes.set(name, readValue(scanner));
        else blocks.push(readBlock(name, start));
      } catch (error) {
        if (!(error instanceof HclSyntaxError)) throw error;
        errors.push(scanner.at);
        scanner.skipLine();
        if (scanner.at >= text.length) break;
      }
    }
    return { attributes, blocks };
  }

  function readBlock(type: string, start: number): Block {
    const header = [type];
    while (!scanner.accept('{')) header.push(readLabel(scanner));
    return { ...scanner.nested('keep', () => readBody('}')), header, start, end: scanner.at };
  }

  const body = readBody('');
  const [first] = errors;
  return {
    ...body,
    comments: scanner.comments,
    ...(first !== undefined && { errorLine: text.slice(0, first).split('\n').length }),
  };
}

function readValue(scanner: Scanner): Expression {
  const value = readExpression(scanner);
  if (!['\n', '}', ''].includes(scanner.peek().text)) throw new HclSyntaxError('expected a line break');
  return value;
}

function readLabel(scanner: Scanner): string {
  if (!scanner.accept('"')) return scanner.expectName();
  const label = constantOf({ kind: 'template', parts: readTemplate(scanner, 'quote'), start: 0, end: 0 });
  if (label === undefined) throw new HclSyntaxError('a label cannot be computed');
  return label;
}

/** The expressions in the interpolations and directives of a file that may be a template. It skips those that are not HCL. */
export function parseInterpolations(text: string): Expression[] {
  const scanner = new Scanner(text);
  const found: Expression[] = [];
  for (let { opens } = scanner.templateText('input'); opens; { opens } = scanner.templateText('input')) {
    try {
      const { expression } = readSequence(scanner, opens);
      if (expression) found.push(expression);
    } catch (error) {
      if (!(error instanceof HclSyntaxError)) throw error;
      scanner.skipSpace();
    }
  }
  return found;
}
