import { existsSync, globSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import { readFileUpTo } from '../../../../shared/input/limits.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { messageRuleAdvice, singleValueRules } from '../../../../shared/model/iac/rego-heads.ts';
import { runGitSync } from '../../../../shared/platform/git/git-process.ts';
import { maxCaFileBytes, readCaFile } from '../../../../shared/policy/ca-file.ts';
import { matchesPaths } from '../../../../shared/policy/path-patterns.ts';
import { capitalize, quoted } from '../../../../shared/text/quoted.ts';
import { repositoryRoot } from './project-folder.ts';

/** Warns about each pattern in a plan's `paths` that selects no file. Silent if git cannot list the files. */
export function unmatchedPathWarnings(cwd: string, { plans }: Policy): Problem[] {
  const patterns = plans.flatMap(({ name, paths = [] }) =>
    paths.filter((pattern) => !pattern.startsWith('!')).map((pattern) => ({ name, pattern })),
  );
  const files = patterns.length > 0 ? listFiles(repositoryRoot(cwd)) : undefined;
  if (!files) return [];
  return patterns
    .filter(({ pattern }) => !files.some((file) => matchesPaths([pattern], file)))
    .map(({ name, pattern }) => ({
      code: 'POLICY_DOUBTFUL',
      message: `${quoted(pattern)} in the \`paths\` of plan ${quoted(name)} matches no file`,
      hint: 'Check its spelling in lockkeeper.yaml. Paths start at the repository root.',
    }));
}

/** Warns of each `ca_file` in the working tree that a run would refuse after the merge. */
export function caFileWarnings(cwd: string, { environments }: Policy): Problem[] {
  const entries = Object.values(environments).flatMap(({ privateHosts = [] }) => privateHosts);
  return [...new Set(entries.flatMap(({ caFile }) => caFile ?? []))].flatMap((name) => {
    const path = join(repositoryRoot(cwd), name);
    const read = readCaFile(
      orUndefined(() => (lstatSync(path).isFile() ? readFileUpTo(path, maxCaFileBytes) : 'not-a-file')),
    );
    if ('pem' in read) return [];
    const message = `the \`ca_file\` ${quoted(name)} ${read.mistake}, so no run could call its host`;
    return { code: 'POLICY_DOUBTFUL', message };
  });
}

/** Warns about each path under `conftest` that does not exist. A run would ask for review instead of evaluating. */
export function missingRegoWarnings(cwd: string, { environments }: Policy): Problem[] {
  const paths = Object.values(environments).flatMap(({ conftest }) =>
    conftest ? [...conftest.policy, ...conftest.data] : [],
  );
  return [...new Set(paths)]
    .filter((path) => !existsSync(join(repositoryRoot(cwd), path)))
    .map((path) => ({
      code: 'POLICY_DOUBTFUL',
      message: `${quoted(path)} under \`conftest\` does not exist, so Conftest would evaluate no plan`,
      hint: 'Check its spelling in lockkeeper.yaml. Paths start at the repository root.',
    }));
}

/** Warns about each boolean rule in the policies under `conftest`. When it fires, a run only asks for review. */
export function booleanRuleWarnings(cwd: string, { environments }: Policy): Problem[] {
  const settings = Object.values(environments).flatMap(({ conftest }) => conftest ?? []);
  const root = settings.length > 0 ? repositoryRoot(cwd) : '';
  const rules = settings.flatMap(({ policy, namespaces }) => {
    const patterns = policy.flatMap((path) => [path, `${path}/**/*.rego`]).filter((glob) => glob.endsWith('.rego'));
    const files = globSync(patterns, { cwd: root }).map((path) => ({
      path,
      text: orUndefined(() => readFileSync(join(root, path), 'utf8')) ?? '',
    }));
    return singleValueRules(files, namespaces).filter(({ isBoolean }) => isBoolean);
  });
  return [...new Map(rules.map((rule) => [`${rule.path}:${rule.line}`, rule])).values()].map(
    ({ path, line, name }) => ({
      code: 'POLICY_DOUBTFUL',
      message: `${quoted(name)} is a boolean rule, which Conftest counts as passed: it can only ask for review`,
      hint: `${capitalize(messageRuleAdvice(name))}.`,
      at: { file: path, line, column: 1 },
    }),
  );
}

/** Includes files that are not committed yet, or are outside a sparse checkout. */
function listFiles(root: string): string[] | undefined {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { status, stdout } = runGitSync({ folder: root, args, timeoutMs: 30_000, maxBytes: 64 * 1024 * 1024 });
  return status === 0 ? stdout.toString('utf8').split('\0').filter(Boolean) : undefined;
}
