import { parseEmbeddedJson } from '../../drift/format/sensitive-key.ts';
import { parseExact } from '../../json/exact-json.ts';
import { tokensIn } from './declarations.ts';

/**
 * Empties `mock_outputs` in every `dependency` block of a Terragrunt file. Terragrunt does not report when it merges mocks into real outputs or
 * uses those of a disabled dependency, so removing them is the only way to be sure. Line numbers stay the same in HCL.
 */
export const withoutMockOutputs = (name: string, text: string): string =>
  name.endsWith('.json') ? inJson(text) : inHcl(text);

function inJson(text: string): string {
  const unit = parseEmbeddedJson(text);
  if (typeof unit !== 'object' || unit === null || !('dependency' in unit)) return text;
  const dependency = JSON.stringify(unit.dependency, (key, value: unknown) => (key === 'mock_outputs' ? {} : value));
  return JSON.stringify({ ...(parseExact(text) as object), dependency: JSON.parse(dependency) });
}

function inHcl(text: string): string {
  const emptied = (expression: string): string => ` {${expression.replace(/[^\n]/g, '')}}`;
  return mockExpressions(text).reduceRight(
    (all, [start, end]) => all.slice(0, start) + emptied(all.slice(start, end)) + all.slice(end),
    text,
  );
}

/** The start and end offsets of each value of `mock_outputs`. */
function mockExpressions(text: string): [number, number][] {
  const found: [number, number][] = [];
  let [depth, block, previous] = [0, '', '\n'];
  let start: number | undefined;
  let end = 0;
  for (const { token, at } of tokensIn(text)) {
    if (start !== undefined && depth === 1 && (token === '\n' || token === '}')) {
      found.push([start, end]);
      start = undefined;
    }
    if (depth === 0 && previous === '\n') block = token;
    if (depth === 1 && block === 'dependency' && previous === 'mock_outputs' && token === '=') start ??= at + 1;
    depth += Number(/^[{[(]$/.test(token)) - Number(/^[}\])]$/.test(token));
    [previous, end] = [token, at + token.length];
  }
  return found;
}
