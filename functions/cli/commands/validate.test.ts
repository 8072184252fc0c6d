import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { painter } from '../../../shared/render/terminal/paint.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Invocation } from '../model/input.ts';
import { validate } from './validate.ts';

const plan = `version: 1
providers: { neon: { project: calm-river-12345678 } }
changes:
  - { id: db, adapter: neon, op: branch, parent: main }
`;

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-validate-'));
  writeFileSync(join(cwd, 'release.plan.yaml'), plan);
});
afterEach(() => rmSync(cwd, { recursive: true }));

const run = (): CommandResult => validate({ plan: 'release.plan.yaml' } as Invocation, { cwd });
const render = (result: CommandResult): string => result.text({ paint: painter(false), colour: false, width: 100 });
const policy = (text: string, name = 'lockkeeper.yaml') => writeFileSync(join(cwd, name), text);

describe('lockkeeper validate', () => {
  it('does not mention a policy if there is none', () => {
    expect(run()).toMatchObject({ exit: 0 });
    expect(render(run())).not.toContain('lockkeeper.yaml');
  });

  it('keeps the plan in its advice', () => {
    writeFileSync(join(cwd, 'other.yaml'), 'version: 1\nchanges: 3\n');
    expect(render(validate({ plan: 'other.yaml' }, { cwd }))).toContain('`lockkeeper validate --plan other.yaml`');
  });

  it('accepts a valid policy', () => {
    policy('version: 1\n');
    expect(run()).toMatchObject({ exit: 0, document: { policy: 'lockkeeper.yaml', problems: [], warnings: [] } });
    expect(render(run())).toContain('= lockkeeper.yaml is valid.\n');
  });

  it('reports a policy error with its position', () => {
    policy('version: 1\nevents:\n  push: [prodction]\n');
    const result = run();
    expect(result).toMatchObject({
      exit: 2,
      problem: { code: 'POLICY_INVALID', at: { file: 'lockkeeper.yaml', line: 3, column: 10 } },
    });
    expect(render(result)).toContain('lockkeeper.yaml:3:10 POLICY_INVALID');
    expect(render(result)).toMatch(/\n1 error in lockkeeper\.yaml\.\n$/);
  });

  it('warns about what the policy would deny, in each environment, and still exits with 0', () => {
    policy('version: 1\nenvironments:\n  production:\n    providers: { neon: [{ project: other }] }\n');
    const denial = {
      code: 'POLICY_DENIED',
      at: { file: 'release.plan.yaml', line: 4 },
      details: { line: 'db', environment: 'production' },
    };
    const environments = [
      { name: 'preview', lines: 1 },
      { name: 'production', lines: 1, denied: 1 },
    ];
    expect(run()).toMatchObject({ exit: 0, document: { environments, problems: [], warnings: [denial] } });
    expect(render(run())).toMatch(/\n! The policy would refuse to run this plan in `production`\.\n$/);
  });

  it.each([
    ['{ id: a, adapter: http, op: action, request: { url: "https://hooks.example.com/a" }, trigger: x }', 'the host'],
    ['{ id: a, adapter: terraform, op: root, path: infra }', 'infrastructure tools'],
    ['{ id: a, adapter: clerk, op: redirect_allow, url: { secret: "aws-sm://other" } }', 'the secret'],
  ])('applies the default policy if there is no file: %s', (line, says) => {
    writeFileSync(join(cwd, 'release.plan.yaml'), `version: 1\nchanges:\n  - ${line}\n`);
    const denial = { code: 'POLICY_DENIED', message: expect.stringContaining(says) };
    expect(run()).toMatchObject({ exit: 0, document: { warnings: [denial, denial] } });
  });

  it('reports the errors of both files together', () => {
    policy('version: 2\n');
    writeFileSync(join(cwd, 'release.plan.yaml'), plan.replace('neon, op', 'neom, op'));
    expect(render(run())).toMatch(/\n1 error in release\.plan\.yaml, 1 error in lockkeeper\.yaml\.\n$/);
  });

  it.each([
    ['an adapter nobody knows', 'providers: { vercell: [{ project: p }] }', 'there is no adapter `vercell`'],
    ['unused approvers', 'approvers: [{ github: ada }]', 'has no effect because `staging` is not protected'],
  ])('warns of %s', (_, line, says) => {
    policy(`version: 1\nenvironments:\n  staging:\n    ${line}\n`);
    const result = run();
    expect(result.exit).toBe(0);
    expect(result.document).toMatchObject({ warnings: [{ code: 'POLICY_DOUBTFUL', at: { line: 4 } }] });
    expect(render(result)).toContain(says);
  });

  it('warns about a pattern in `paths` that matches no file', () => {
    execFileSync('git', ['init', '--quiet', cwd]);
    mkdirSync(join(cwd, 'web'));
    writeFileSync(join(cwd, 'web', 'a.ts'), '');
    policy('version: 1\nplans: [{ name: web, path: release.plan.yaml, paths: [web, wbe, "!**/*.md"] }]\n');
    const warnings = [{ code: 'POLICY_DOUBTFUL', message: '`wbe` in the `paths` of plan `web` matches no file' }];
    expect(run()).toMatchObject({ exit: 0, document: { warnings } });
  });

  it('warns about unknown attributes and lines', () => {
    policy(
      'version: 1\nenvironments:\n  preview:\n    drift: { show: ["vercel.evn#values.A", "aws_instance#tags"], ignore: [{ line: variabels, reason: r }], lines: [dbb] }\n',
    );
    const result = run();
    expect(result.exit).toBe(0);
    const render = (result.document['warnings'] as { message: string }[]).map(({ message }) => message);
    expect(render).toEqual([
      expect.stringMatching(/unknown resource type `vercel.evn`.*did you mean `vercel.env`/),
      expect.stringMatching(/`drift.lines` for preview refers to `dbb`, which is not a line in that environment/),
      expect.stringMatching(/`drift.ignore` for preview refers to `variabels`/),
    ]);
  });

  it.each([
    ['after: { environment: staging }', /production comes after `staging`, which the plan does not declare/],
    [
      'rules: [{ name: keep, match: { line: [dbb, "d*", retired] }, then: deny }]',
      /"keep".*`line: dbb` matches nothing; the nearest is `db`/,
    ],
    ['conftest: { policy: polciy }', /`polciy` under `conftest` does not exist/],
  ])('warns about %s', (setting, message) => {
    policy(`version: 1\nenvironments: { production: { ${setting} } }`);
    const warnings = [{ code: 'POLICY_DOUBTFUL', message: expect.stringMatching(message) }];
    expect(run()).toMatchObject({ exit: 0, document: { warnings } });
  });

  it('warns about a `verify` line that none of several plans has', () => {
    const smoke = '{ id: smoke, adapter: command, op: run, run: ./smoke, repeatable: true }';
    writeFileSync(join(cwd, 'other.plan.yaml'), `version: 1\nchanges: [${smoke}]`);
    const plans = '[{ name: main, path: release.plan.yaml }, { name: other, path: other.plan.yaml }]';
    const after = '{ environment: preview, verify: [smoke, smok] }';
    policy(`version: 1\nplans: ${plans}\nenvironments: { production: { after: ${after} } }`);
    const warnings = [{ code: 'VERIFY_INVALID', message: expect.stringContaining('`smok` in') }];
    expect(run().document).toMatchObject({ warnings });
  });

  it('rejects a misnamed policy file, and one that is a folder', () => {
    policy('version: 1\n', 'lockkeeper.yml');
    expect(run()).toMatchObject({
      exit: 2,
      problem: { code: 'POLICY_INVALID', message: expect.stringContaining('rename it') },
    });
    mkdirSync(join(cwd, 'lockkeeper.yaml'));
    expect(run()).toMatchObject({
      exit: 2,
      problem: { code: 'POLICY_INVALID', message: expect.stringContaining('cannot be read') },
    });
  });
});
