/** What `state init` tells the administrator. It holds no secret. */

import { basename } from 'node:path';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { type RoleSide, roleSides } from '../../../shared/table/side.ts';
import { shellQuote } from '../../../shared/text/shell-quote.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import { stateVariable } from '../checkout/state-variables.ts';
import { findingRows, type SpelledFinding, spellFinding } from '../doctor/report.ts';
import { findingsText } from '../output/problem-text.ts';
import type { GithubOutcome } from './github-step.ts';

export interface InitSummary {
  readonly database: string;
  readonly roles: Readonly<Record<RoleSide, string>>;
  readonly created: boolean;
  /** State from before the roles was given to them. */
  readonly divided: boolean;
  /** The files that got a new `LOCKKEEPER_STATE_URL`. */
  readonly files: Partial<Record<RoleSide, string>>;
  /** The files that hold a current `LOCKKEEPER_STATE`. */
  readonly secretFiles: Partial<Record<RoleSide, string>>;
  /** Only if the state has a review role. `file` is set if it got a password. */
  readonly review?: { readonly role: string; readonly password: 'first' | 'replaced' | 'kept'; readonly file?: string };
  readonly hasCertificates: boolean;
  /** `state` was added to the policy file. */
  readonly declared: boolean;
  /** The vendors' plans and token scopes. */
  readonly requirements: readonly string[];
  readonly warnings: readonly Problem[];
  /** The production role's environments. Absent outside a repository, and after --new-password. */
  readonly environments?: readonly string[];
}

/** The CI environments of the workflow that `init` writes for GitHub. */
const githubEnvironments: Readonly<Record<RoleSide, readonly string[]>> = {
  preview: ['lockkeeper-preview'],
  production: ['lockkeeper-production-plan', 'lockkeeper-production'],
};

const unusable: Problem = {
  code: 'STATE_DATABASE',
  message: 'Jobs cannot use this database yet.',
  hint: 'Keep the files, and follow the advice in the warnings.',
};

/** @param variables those that the repository's workflow names. */
export function initResult(
  summary: InitSummary,
  github: GithubOutcome | undefined,
  variables: readonly string[],
  isUnusable: boolean,
): CommandResult {
  const atGithub = github?.problem;
  const checked = github && {
    repository: github.repository,
    checks: github.checks.map((one) => spellFinding(one, anyReader)),
  };
  const problem = atGithub ?? (isUnusable ? unusable : undefined);
  const problems = [...summary.warnings, ...(problem ? [problem] : [])];
  return {
    exit: atGithub ? codes[atGithub.code].exit : Number(isUnusable),
    ...(problem && { problem }),
    document: { ...summary, ...(checked && { github: checked }) },
    text(screen) {
      const wrapped = (rows: readonly string[]): string[] => rows.map((row) => wrapLines(row, screen.columns));
      const parts = [
        roleRows(summary),
        fileRows(summary),
        checked ? githubRows(checked.repository, checked.checks, screen) : uploadRows(summary, variables),
        wrapped(reviewRows(summary, checked !== undefined)),
        wrapped(summary.requirements),
        wrapped(closingRows(summary)),
        problems.length > 0 ? [findingsText(problems, screen).trimEnd()] : [],
      ];
      return `${parts.flatMap((rows) => rows.join('\n') || []).join('\n\n')}\n`;
    },
  };
}

function roleRows({ database, roles, created, environments, review }: InitSummary): string[] {
  const uses = {
    preview: 'unprotected environments',
    production: environments?.join(', ') ?? 'protected environments',
  };
  const width = Math.max(...roleSides.map((side) => roles[side].length));
  const title = created
    ? `Created two roles in ${database}:`
    : `The state in ${database} has ${review ? 'these' : 'two'} roles:`;
  return [title, ...roleSides.map((side) => `  ${roles[side].padEnd(width)}  for ${uses[side]}`)];
}

function fileRows({ created, files, secretFiles, hasCertificates, review }: InitSummary): string[] {
  const renewed = Object.keys(files);
  const change =
    renewed.length > 0
      ? `The old password of ${renewed.join(' and ')} no longer works. Keys were not changed.`
      : review?.password === 'replaced'
        ? 'Their passwords and keys were not changed.'
        : 'Their grants are up to date. Passwords and keys were not changed.';
  const list = (title: string, paths: InitSummary['files']): string[] =>
    Object.keys(paths).length > 0 ? [title, ...Object.values(paths).map((path) => `  ${path}`)] : [];
  return [
    ...(created ? [] : [change]),
    ...list(
      `LOCKKEEPER_STATE, with the role’s ${hasCertificates ? 'URL, key and certificates' : 'URL and key'}:`,
      secretFiles,
    ),
    ...list('For jobs that read LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY instead:', files),
  ];
}

function reviewRows({ review }: InitSummary, isAtGithub: boolean): string[] {
  if (!review) return [];
  const { role, password, file } = review;
  const use = 'It only plans protected environments, and has no key.';
  if (file === undefined) return [`The review role is ${role}. ${use}`];
  const change =
    password === 'first' ? `Created the review role ${role}.` : `The review role ${role} has a new password.`;
  const upload = [
    'For pull requests, give it to the job of each environment that has `plan_on_pull_request: ci`:',
    `  gh secret set --env lockkeeper-production-review ${stateVariable} < ${shellQuote(file)}`,
    'On GitLab, add a masked variable with the environment scope lockkeeper-production-review/*.',
  ];
  return [`${change} ${use}`, 'Its LOCKKEEPER_STATE:', `  ${file}`, ...(isAtGithub ? [] : upload)];
}

const githubRows = (repository: string, checks: readonly SpelledFinding[], screen: Screen): string[] =>
  checks.length === 0 ? [] : [`At ${repository}:`, findingRows(checks, screen).trimEnd()];

/** Every workflow reads the two separate variables, and newer ones also the one secret. */
function uploadRows({ created, files, secretFiles }: InitSummary, variables: readonly string[]): string[] {
  const sources = roleSides.flatMap((side) => {
    const secret = variables.includes(stateVariable) ? secretFiles[side] : undefined;
    return files[side] ? [{ side, file: secret ?? files[side], option: secret ? `${stateVariable} <` : '-f' }] : [];
  });
  if (sources.length === 0) return [];
  return [
    say(anyReader, { verb: 'state-init', flags: { github: true, replace: !created }, when: 'On GitHub' }),
    'Or create the workflow’s environments, limit production’s to the default branch, and then run:',
    ...sources.flatMap(({ side, file, option }) =>
      githubEnvironments[side].map((name) => `  gh secret set --env ${name} ${option} ${shellQuote(file)}`),
    ),
    'On GitLab, add masked variables with these environment scopes:',
    ...sources.map(
      ({ side, file }) => `  lockkeeper-${side}/*  from ${basename(file)}${side === 'production' ? ', protected' : ''}`,
    ),
    'Any other environment of the workflow gets the file of its role too.',
  ];
}

const closingRows = ({ files, secretFiles, divided, declared }: InitSummary): string[] => [
  ...roleSides
    .filter((side) => !files[side] && !secretFiles[side])
    .map((side) =>
      say(
        anyReader,
        `Not checked: whether the ${side} role can log in and write, because no working secret of it is here.`,
        { verb: 'doctor', how: 'with its LOCKKEEPER_STATE' },
      ),
    ),
  ...(Object.keys({ ...files, ...secretFiles }).length > 0
    ? [
        'Keep each role’s whole secret in a password manager: repairs need it, and the database has no copy of the key. Delete the files once CI has the secrets.',
      ]
    : []),
  ...(divided
    ? [
        'Each role now has its part of the state, and the administrator’s URL can no longer run commands.',
        'If a pull request’s job had that URL, change its password: it still opens production’s state.',
      ]
    : []),
  ...(declared ? [`Commit ${policyPath}, which now says where the state is.`] : []),
];
