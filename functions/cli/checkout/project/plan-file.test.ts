import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { problemOf } from '../../../../shared/errors/error.ts';
import { readPlanBytes } from './plan-file.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lockkeeper-plans-'));
  mkdirSync(join(root, '.git'));
  const plans = [
    { name: 'web', path: 'web/plan.yaml' },
    { name: 'api', path: 'api/plan.yaml' },
  ];
  writeFileSync(join(root, 'lockkeeper.yaml'), JSON.stringify({ version: 1, plans }));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function problemOfReading(path: string) {
  try {
    return void readPlanBytes(root, path);
  } catch (error) {
    return problemOf(error);
  }
}

it('names the plans of the policy if the missing file is not one of them', () => {
  expect(problemOfReading('release.plan.yaml')).toMatchObject({
    code: 'PLAN_MISSING',
    hint: 'Select one of the plans in lockkeeper.yaml with --plan: `web` and `api`.',
  });
});

it('does not advise selecting the plan whose file is missing', () => {
  const problem = problemOfReading('web/plan.yaml');
  expect(problem?.code).toBe('PLAN_MISSING');
  expect(problem?.hint ?? '').not.toContain('Select one of the plans');
});
