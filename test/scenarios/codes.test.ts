import { expect, it } from 'vitest';
import { codes } from '../../shared/errors/codes.ts';
import { codesIn } from './codes-expected.ts';
import { scenarioFiles, scenarioIn } from './run-files.ts';

/** Codes that no scenario expects, by reason. They are tested next to the code that raises them. */
const exempt: readonly string[] = Object.values({
  'needs an AWS account or a CloudFormation template': [
    'STACK_UNKNOWN',
    'AWS_ACCESS',
    'STACK_INCOMPLETE',
    'TEMPLATE_UNSUPPORTED',
  ],
  'needs a checkout or a local state folder': [
    'STACK_EXISTS',
    'STATE_FOLDER',
    'WRITE_FAILED',
    'STATE_MISSING',
    'STATE_EPHEMERAL',
    'OTHER_RUN_ENDED',
    'STATE_REQUIRED',
    'GIT_FAILED',
    'FILES_UNCOMMITTED',
    'FILES_LEFT_OUT',
    'FILES_IGNORED',
    'INIT_INCOMPLETE',
    'RECIPE_NOT_MERGED',
    'PLUGIN_INVALID',
    'PLUGIN_UNMERGED',
  ],
  'needs a real tool or state backend': ['STATE_NOT_KEPT', 'STATE_NOT_LOCKED', 'WORKSPACE_KEPT'],
  'needs state in PostgreSQL': [
    'STATE_DATABASE',
    'STATE_MANAGED',
    'STATE_EXPOSED',
    'STATE_ROLE',
    'STATE_SHARED',
    'CLEAN_UP_INCOMPLETE',
  ],
  'needs a CI job': ['COMMENT_FAILED', 'RELEASE_MISSED', 'TOKEN_TOO_BROAD'],
  'needs two stores': ['STATE_MOVED', 'STATE_CONFLICT'],
  'needs two repositories in one database': ['STATE_IDENTITY'],
  'needs --sim': ['STACK_NOT_SIMULATED'],
  'needs input that no step produces': [
    'SOURCE_TOO_LARGE',
    'KEY_INVALID',
    'KEY_CHANGED',
    'MESSAGE_UNREADABLE',
    'DRIFT_RECORD_INVALID',
  ],
  'is replaced by the new plan, so scenarios expect `stops` instead': ['PLAN_STALE'],
  'indicates a bug': ['INTERNAL', 'NOT_APPLIED'],
}).flat();

const expected = new Set(scenarioFiles().flatMap((file) => codesIn(scenarioIn(file))));

it('has at least 150 uniquely named scenarios, grouped by area', () => {
  const names = scenarioFiles().map((file) => scenarioIn(file).name);
  expect(names.length).toBeGreaterThanOrEqual(150);
  expect(names.length - new Set(names).size).toBe(0);
  expect(scenarioFiles().filter((file) => file.split('/').length !== 2)).toEqual([]);
});

it('covers every error code that is not exempt', () => {
  expect(Object.keys(codes).filter((code) => !expected.has(code) && !exempt.includes(code))).toEqual([]);
});

it('exempts no unknown or covered code', () => {
  expect(exempt.filter((code) => !Object.hasOwn(codes, code) || expected.has(code))).toEqual([]);
});
