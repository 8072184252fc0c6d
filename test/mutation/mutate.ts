/** Applies edits to source text. Files on disk are never changed. */
import { readFileSync } from 'node:fs';
import type { Edit } from './edits.ts';
import { findFile, findMarkers, findPoint } from './points.ts';
import { findMatches, findNodes, type Match, parse, type SyntaxNode } from './syntax.ts';

interface Location {
  readonly markerStart: number;
  /** The code that follows the marker. */
  readonly node: SyntaxNode;
  /** The top-level statement that contains it. */
  readonly topLevel: SyntaxNode;
}

function required(node: unknown, description: string): SyntaxNode {
  if (!node) throw new Error(`found no ${description}`);
  return node as SyntaxNode;
}

function locate(source: string, point: string): Location {
  const markerStart = findPoint(findMarkers(source), point).start;
  const [topLevel] = parse(source).filter(({ end }) => end > markerStart);
  const [node] = findNodes(topLevel, ({ start }) => start > markerStart).sort((a, b) => a.start - b.start);
  return { markerStart, node: required(node, 'code after the marker'), topLevel: topLevel as SyntaxNode };
}

function findValue(node: SyntaxNode): unknown {
  switch (node.type) {
    case 'ExportDeclaration':
    case 'VariableDeclaration':
      return findNodes(node, ({ type }) => type === 'VariableDeclarator')[0]?.['init'];
    case 'ReturnStatement':
      return node['argument'];
    case 'ExpressionStatement':
      return node['expression'];
    case 'KeyValueProperty':
      return node['value'];
    default:
      return node.type.endsWith('Expression') && node;
  }
}

function select(node: SyntaxNode, edit: Edit): Match {
  if (edit.operator === 'setCondition') return { node: required(node['test'], 'condition'), captures: new Map() };
  if (edit.operator === 'setValue') return { node: required(findValue(node), 'value'), captures: new Map() };
  if (edit.operator !== 'replace') return { node, captures: new Map() };
  const matches = findMatches(node, edit.pattern);
  const [match] = matches;
  if (!match || matches.length > 1) throw new Error(`found ${matches.length} matches of ${edit.pattern}`);
  return { ...match, node: match.captures.get('$target') ?? match.node };
}

/** Returns the name that a function, variable or parameter declares. */
function declaredName(declaration: SyntaxNode): string {
  const [name] = findNodes(declaration, ({ type }) => ['Identifier', 'ObjectPattern', 'ArrayPattern'].includes(type));
  return String(required(name?.type === 'Identifier' && name, 'declared name')['value']);
}

function parameterName(topLevel: SyntaxNode, position: number): string {
  const parameters = findNodes(topLevel, (node) => 'params' in node)[0]?.['params'] as SyntaxNode[] | undefined;
  return declaredName(required(parameters?.[position], `parameter ${position}`));
}

function rewrite(source: string, edit: Edit): string {
  const { markerStart, node, topLevel } = locate(source, edit.point);
  if (edit.operator === 'skip') return `${source.slice(0, node.start)};${source.slice(node.end)}`;
  if (edit.operator === 'moveBefore') {
    const destination = findPoint(findMarkers(source.slice(0, markerStart)), edit.destination).start;
    return `${source.slice(0, destination)}${source.slice(markerStart, node.end)}\n${source.slice(destination, markerStart)}${source.slice(node.end)}`;
  }

  const imports: string[] = [];
  const resolveReference = (point: string): string => {
    if (findMarkers(source).some(({ id }) => id === point)) return declaredName(locate(source, point).node);
    const file = findFile(point);
    const alias = `mutantImport${source.length}_${imports.length}`;
    imports.push(
      `\nimport { ${declaredName(locate(readFileSync(file, 'utf8'), point).node)} as ${alias} } from ${JSON.stringify(file)};`,
    );
    return alias;
  };
  const target = select(node, edit);
  const code = edit.code.replace(/\{\{[\w.-]+\}\}|\$\$|\$\w+/g, (placeholder) => {
    if (placeholder.startsWith('{{')) return resolveReference(placeholder.slice(2, -2));
    if (/^\$\d$/.test(placeholder)) return parameterName(topLevel, Number(placeholder[1]));
    const { start, end } =
      placeholder === '$$' ? target.node : required(target.captures.get(placeholder), `${placeholder} in the pattern`);
    return source.slice(start, end);
  });
  const { start, end } = edit.operator === 'insertBefore' ? { start: markerStart, end: markerStart } : target.node;
  return source.slice(0, start) + code + source.slice(end) + imports.join('');
}

/** @throws Error if the marked code does not have the shape that the edit needs. */
export function applyEdit(source: string, edit: Edit): string {
  try {
    return rewrite(source, edit);
  } catch (cause) {
    throw new Error(`Cannot apply ${edit.operator} at mutation point ${edit.point}: ${(cause as Error).message}`, {
      cause,
    });
  }
}

/** Returns the mutated source of each file that the edits change, by absolute path. */
export function mutate(edits: readonly Edit[]): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const edit of edits) {
    const file = findFile(edit.point);
    sources.set(file, applyEdit(sources.get(file) ?? readFileSync(file, 'utf8'), edit));
  }
  return sources;
}
