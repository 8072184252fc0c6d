import { codes } from '../../errors/codes.ts';
import { detailsOf } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { scopeAddress } from '../../table/keys.ts';
import { shellQuote } from '../../text/shell-quote.ts';

const command = 'lockkeeper state recover';

/** Names the scope of a damaged item that is not the run's own. A command that names none would get the run's flags. */
export function withScopeToRecover(run: Run, problem: Problem): Problem {
  const key = detailsOf(problem, 'RECEIPT_CORRUPT').scope;
  if (key === undefined || key === runScope(run)) return problem;
  const { repository, plan, environment, scope } = scopeAddress(key);
  const found = scopeOwner(scope);
  const owner = typeof found === 'object' ? found : { branch: run.repository.defaultBranch };
  const flags = [
    ...(environment === 'preview' ? [] : ['--env', environment]),
    ...('branch' in owner ? ['--branch', owner.branch] : ['--pr', String(owner.pullRequest)]),
    ...(plan === run.plan.name ? [] : ['--plan', plan]),
  ];
  const where = repository === run.repository.id ? '' : ` in the repository with the id ${repository}`;
  const named = `\`${[command, ...flags.map(shellQuote)].join(' ')}\`${where}`;
  return { ...problem, hint: (problem.hint ?? codes[problem.code].hint).replace(`\`${command}\``, () => named) };
}
