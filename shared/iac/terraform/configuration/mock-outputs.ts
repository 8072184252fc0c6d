import { parseEmbeddedJson } from '../../../drift/format/masking.ts';
import { parseExact } from '../../../json/exact-json.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { blocksOf } from '../../hcl/syntax.ts';

/**
 * Empties `mock_outputs` in every `dependency` block of a Terragrunt file. Terragrunt does not report when it merges mocks into real outputs or
 * uses those of a disabled dependency, so removing them is the only way to be sure. Line numbers stay the same in HCL.
 */
export const withoutMockOutputs = (name: string, text: string): string =>
  name.endsWith('.json') ? inJson(text) : inHcl(name, text);

function inJson(text: string): string {
  const unit = parseEmbeddedJson(text);
  if (typeof unit !== 'object' || unit === null || !('dependency' in unit)) return text;
  const dependency = JSON.stringify(unit.dependency, (key, value: unknown) => (key === 'mock_outputs' ? {} : value));
  return JSON.stringify({ ...(parseExact(text) as object), dependency: JSON.parse(dependency) });
}

function inHcl(name: string, text: string): string {
  const file = parseHcl(name, text);
  const mocks = blocksOf(file, 'dependency').flatMap(({ attributes }) => attributes.get('mock_outputs') ?? []);
  let [emptied, at] = ['', 0];
  for (const { start, end } of mocks) {
    emptied += `${text.slice(at, start)}{${text.slice(start, end).replace(/[^\n]/g, '')}}`;
    at = end;
  }
  emptied += text.slice(at);
  // If Terragrunt can parse more than Lockkeeper, it must refuse an unknown argument instead of using the mocks.
  const mayHideMocks = file.errorLine !== undefined && name.endsWith('.hcl');
  return mayHideMocks ? text.replace(/\bmock_outputs(?![\w-])/g, 'mock_outputs_in_unparsed_file') : emptied;
}
