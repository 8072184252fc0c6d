import { type Edit, setValue } from './edits.ts';

/** A break of released behavior that test/upgrade/guard must catch. */
export interface GuardMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** Scenarios of 0.3.0. Each must differ. */
  readonly scenarios: readonly string[];
  /** Matches every field that it changes. */
  readonly field: RegExp;
}

export const guardMutants: readonly GuardMutant[] = [
  {
    name: 'a refused run exits with 1',
    edits: [setValue('result.exit-code', 'Math.min($$, 1)')],
    scenarios: ['approval/line-effects-changed.yaml', 'context/unknown-environment.yaml'],
    field: /^exit$/,
  },
  {
    name: 'an error code is renamed',
    edits: [
      setValue(
        'error.code',
        "this.problem = { ...($$), code: this.problem.code.replace('QUESTION_UNKNOWN', 'NOT_FOUND') }",
      ),
    ],
    scenarios: ['approval/expired.yaml', 'approval/rejected-when-approving.yaml'],
    field: /^json\.error\.code$/,
  },
  {
    name: 'a JSON key is lost',
    edits: [setValue('result.json-keys', "$$.filter(([name]) => name !== 'warnings')")],
    scenarios: ['adoption/another-scope-owns-it.yaml', 'decisions/cancelled-between-lines.yaml'],
    field: /^json\.warnings$/,
  },
  {
    name: 'a variable is written in plain text',
    edits: [setValue('vercel.variable-type', "$$.replace('encrypted', 'plain')")],
    scenarios: ['order/references.yaml', 'order/redeploy-batched.yaml'],
    field: /^vercel\..*\.type$/,
  },
];
