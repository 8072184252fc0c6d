/** The generated files against each host's linter or published schema. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  initCi,
  monorepo,
  shopPlan,
  withLastCheck,
  withMergePreviews,
  withRemote,
} from '../../../functions/cli/init/create-workflow.fixture.ts';
import { fences, root } from '../../repository/docs/fences.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { type Files, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { manifest } from '../action/runner.ts';

const withPolicy = (policy: string, path = 'release.plan.yaml'): Files => ({
  'lockkeeper.yaml': `version: 1\nplans: [{ name: shop, path: ${JSON.stringify(path)} }]\n${policy}\n`,
  [path]: `${shopPlan}environments: [preview, production, qa.eu, "no"]\n`,
});

const projects: Readonly<Record<string, Files>> = {
  'a new project': {},
  'a monorepo with stacks': monorepo,
  'a soak with a last check': withLastCheck,
  'merge previews': withMergePreviews,
  'only merge previews': withPolicy(
    'events: { pull_request: [] }\nenvironments: { production: { plan_on_pull_request: ci } }',
  ),
  'only previews': withPolicy('events: { push: [] }'),
  'only releases': withPolicy('events: { pull_request: [] }'),
  'awkward names': withPolicy(
    'events: { pull_request: [qa.eu], push: [qa.eu, "no"] }\nenvironments: { qa.eu: {}, "no": { protected: true } }',
    "it's [a] plan.yaml",
  ),
};

function run(program: string, args: readonly string[], cwd: string): { status: number | null; output: string } {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8' });
  return { status, output: status === 0 ? '' : stdout + stderr };
}

const accepted = { status: 0, output: '' };
const checkSchema = (name: string, files: readonly string[], cwd: string): object =>
  run('check-jsonschema', ['--builtin-schema', `vendor.${name}`, ...files], cwd);

describe.runIf(['actionlint', 'shellcheck', 'check-jsonschema'].every((name) => isInstalled(name)))(
  'the generated files',
  () => {
    it.each(Object.entries(projects))('for %s pass actionlint and shellcheck', async (_name, files) => {
      const { top, read } = await initCi('github', files);
      const path = '.github/workflows/lockkeeper.yml';
      // With a local path, actionlint also checks the inputs and outputs.
      for (const file of ['action.yml', manifest.runs.main]) cpSync(join(root, file), join(top, file));
      writeFiles(top, { [path]: read(path).replaceAll('acme/lockkeeper@v1', './') });

      expect(run('actionlint', [], top)).toEqual(accepted);
      expect(read(path)).not.toMatch(/^ {10}[^:]*\$\{\{/m);
    });

    it('for GitLab match its schema, name only jobs that exist, and pass shellcheck', async () => {
      const folder = scratchFolder();
      const paths: string[] = [];
      const scripts: Record<string, string> = {};
      const remotes = ['git@gitlab.com:acme/shop.git', 'git@gitlab.example.test:acme/shop.git'];
      for (const [files, remote] of Object.values(projects).flatMap((one) =>
        remotes.map((url) => [one, url] as const),
      )) {
        const { top } = await initCi('gitlab', files, [], withRemote(remote));
        paths.push(join(top, '.gitlab-ci.yml'), join(top, '.gitlab/lockkeeper.yml'));
        const { '.lockkeeper': shared, ...jobs } = parse(readFileSync(String(paths.at(-1)), 'utf8'), {
          version: '1.1',
        });
        for (const {
          before_script = shared.before_script,
          script,
          needs = [],
          environment,
        } of Object.values<GitlabJob>(jobs)) {
          scripts[`${Object.keys(scripts).length}.sh`] = [...before_script, ...script].join('\n');
          const named = [
            ...needs.map((need) => (typeof need === 'string' ? need : need.job)),
            environment.on_stop ?? [],
          ];
          expect(Object.keys(jobs)).toEqual(expect.arrayContaining(named.flat()));
        }
      }
      writeFiles(folder, {
        ...scripts,
        'wrong.yml': readFileSync(String(paths[1]), 'utf8').replace('on_stop', 'onstop'),
      });

      expect(run('shellcheck', ['--shell=sh', ...Object.keys(scripts)], folder)).toEqual(accepted);
      const { output } = checkSchema('gitlab-ci', [...paths, 'wrong.yml'], folder) as typeof accepted;
      expect(new Set(output.match(/\S+(?=::\$)/g))).toEqual(new Set(['wrong.yml']));
    });

    it('have an example for Bitbucket beside them, which matches its schema', () => {
      const folder = scratchFolder();
      writeFiles(folder, { 'pipelines.yml': String(fences.find(({ info }) => info === 'yaml bitbucket')?.body) });

      expect(checkSchema('bitbucket-pipelines', ['pipelines.yml'], folder)).toEqual(accepted);
    });
  },
);

interface GitlabJob {
  readonly before_script?: readonly string[];
  readonly script: readonly string[];
  readonly needs?: readonly (string | { readonly job: string })[];
  readonly environment: { readonly on_stop?: string };
}
