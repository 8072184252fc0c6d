/**
 * The text that a user types into a manual job. A new GitLab.com group lets nobody set a job's variables, so jobs there also get an input.
 * GitLab before 18.10 refuses a whole pipeline that has one: https://docs.gitlab.com/ci/jobs/job_inputs/
 */
import { commandInput, commandVariable, inputReference, pipelineVariablesSetting } from '../../ci/workflow-names.ts';
import { script } from './job-text.ts';

interface Field {
  readonly input: string;
  readonly variable: string;
  readonly description: string;
}

export const commandField: Field = {
  input: commandInput,
  variable: commandVariable,
  description: 'A command, such as "resource recreate migrate".',
};

export const rollbackField: Field = {
  input: 'flags',
  variable: 'ROLLBACK_FLAGS',
  description: 'Flags for the rollback, such as "--to v1.4.0" or "--dry-run".',
};

/** How one job reads a field. */
interface FieldReader {
  /** Where the user types. */
  readonly name: string;
  /** Keys of the job. */
  readonly keys: object;
  /** Steps that come before any use of `text`. */
  readonly steps: readonly string[];
  /** Expands to the text, within double quotes. */
  readonly text: string;
}

export type ReadField = (field: Field) => FieldReader;

export const fromVariable: ReadField = ({ variable }) => ({
  name: `the job variable ${variable}`,
  keys: {},
  steps: [],
  text: `\${${variable}:-}`,
});

/** The runner pastes an input into the script. In a quoted here-document, one indented row can neither end it nor be expanded. */
export const fromInputOrVariable: ReadField = ({ input, variable, description }) => ({
  name: `the input \`${input}\` or the job variable ${variable}`,
  keys: { inputs: { [input]: { type: 'string', description, default: '', regex: '^.*$' } } },
  steps: [script(["read -r typed << 'END'", `  ${inputReference(input)}`, 'END'])],
  text: `$typed \${${variable}:-}`,
});

/** A file that has inputs keeps them, because another clone may reach GitLab.com through an SSH alias. */
export const usesInputs = (projectHost: string | undefined, current: string): boolean =>
  projectHost === 'gitlab.com' || current.includes(inputReference(commandInput));

export const fieldStep = (hasInputs: boolean): string =>
  hasInputs
    ? 'The manual jobs take commands and rollback flags as inputs. A runner of your own needs GitLab Runner 18.9 or later for them.'
    : `The manual jobs take commands and rollback flags as variables. Check that ${pipelineVariablesSetting} admits their users: a new GitLab.com group allows no one.`;
