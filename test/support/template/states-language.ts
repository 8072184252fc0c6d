import { createRequire } from 'node:module';

type Verdict = { readonly isValid: boolean; errorsText(separator?: string): string };
type Validator = (
  definition: unknown,
  options?: { readonly checkPaths?: boolean; readonly checkArn?: boolean },
) => Verdict;

/** The package is CommonJS with a function as its export and comes without types. */
const validate = createRequire(import.meta.url)('asl-validator') as Validator;

/** Validates a state machine definition against the published States Language schema. */
export function definitionProblems(definition: string): string[] {
  const { isValid, errorsText } = validate(JSON.parse(definition), { checkPaths: true, checkArn: true });
  return isValid ? [] : errorsText('\n').split('\n');
}
