import { InvalidArgumentError, type Option } from 'commander';
import { memorySizeRule, parseMemory } from '../../../shared/input/memory-size.ts';
import { parsePullRequest } from '../checkout/git/ref-forms.ts';
import { flag, parsePositiveInteger } from './spec.ts';

/** Some CI hosts say `false` outside a pull request. An empty `--pr "$PR"` stays an error: taken as no pull request, it would point a `destroy` at the branch. */
const pullRequest = (text: string): number | false =>
  text !== 'false' && (parsePullRequest(text) ?? parsePositiveInteger(text));

function memorySize(text: string): number {
  const bytes = parseMemory(text);
  if (bytes === undefined) throw new InvalidArgumentError(memorySizeRule);
  return bytes;
}

/** Every command accepts these, before or after its name. */
export const globalOptions: readonly Option[] = [
  flag('--plan <file>', 'plan file, or a plan’s name in lockkeeper.yaml').default('release.plan.yaml'),
  flag('--env <name>', 'environment'),
  flag('--pr <number>', 'pull request number').argParser(pullRequest),
  flag('--branch <name>', 'branch name'),
  flag('--sha <commit>', 'commit, as a SHA or any git revision'),
  flag('--json', 'print the result as JSON'),
  flag('--state-dir <folder>', 'folder for local state').default('.lockkeeper'),
  flag('--sim', 'use simulated providers; needs no credentials'),
  flag('--installation <name>', 'use this installation in AWS'),
  flag('--stack <name>', 'alias of --installation').hideHelp(),
  flag('--local', 'run locally even if lockkeeper.yaml sets `installation` or `state`'),
  flag('--concurrency <number>', 'number of lines to process in parallel').argParser(parsePositiveInteger),
  flag('--memory <size>', 'memory for the run and its tools, such as 4GiB').argParser(memorySize),
];
