import { LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { alwaysProtected, isProtected } from '../../../../shared/policy/policy.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import { withAwsErrors } from '../../backends/remote/aws-problem.ts';
import { knownPolicy, knownPolicyProblems } from '../../checkout/project/known-policy.ts';
import { stateHome } from '../../checkout/project/state-home.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { abortCopy } from '../../state-copy/abort-copy.ts';
import type { CopyEnd } from '../../state-copy/copy-end.ts';
import { copyState, sameStore } from '../../state-copy/copy-state.ts';
import { parsePlace, withPlace } from '../../state-copy/open-place.ts';
import { copyResult } from '../../state-copy/result.ts';

type CopyInput = Input<never, 'to' | 'dryRun'> & { readonly from?: string; readonly abort?: boolean };

/** Moves this repository's state to another store, or aborts an unfinished move. */
export async function stateCopyCommand(input: CopyInput, context: Context): Promise<CommandResult> {
  const { from = '', to, stateDir, abort = false, dryRun = false } = input;
  if (input.sim || input.installation !== undefined)
    throw usageError(
      `state copy takes neither --sim nor --installation.`,
      'Name an installation as installation:<name>.',
    );
  if (abort && dryRun) throw usageError('--abort and --dry-run cannot be combined.', 'Remove one of the two.');
  if (to === undefined && !abort) throw usageError('state copy needs --to.');
  const origin = parsePlace('--from', from, stateDir);
  const destination = to === undefined ? undefined : parsePlace('--to', to, stateDir);
  const access = dryRun ? 'read' : 'write';
  const within = { ...context, stateDir };
  async function withSource(source: CopyEnd): Promise<CommandResult> {
    if (!destination) return abortResult(source, undefined);
    return withPlace(destination, { role: 'target', access }, within, async (target) => {
      if (source.name === target.name) throw sameStore();
      return abort ? abortResult(source, target) : copy(source, target, input, context);
    });
  }
  return withAwsErrors(() => withPlace(origin, { role: 'source', access }, within, withSource)).finally(() =>
    context.reporter.progress.clear(),
  );
}

async function copy(source: CopyEnd, target: CopyEnd, input: CopyInput, context: Context): Promise<CommandResult> {
  const { cwd } = context;
  const { repository } = await resolveCheckout(cwd);
  const [invalid] = await knownPolicyProblems(cwd, repository);
  // The policy says which side an environment belongs to.
  if (invalid && source.parts.length + target.parts.length > 2) throw new LockkeeperError(invalid);
  const policy = await knownPolicy(cwd, repository);
  const home = await stateHome(cwd);
  const local = home.store !== 'undeclared' && home.store !== source.kind;
  const folder = input.stateDir === '.lockkeeper' ? [] : ['--state-dir', input.stateDir];
  const route = {
    source: source.kind === 'installation' ? source : { ...source, flags: { ...source.flags, local } },
    target,
    flags: ['--from', String(input.from), '--to', String(input.to), ...folder].map(shellQuote).join(' '),
    isProtected: (environment: string) => isProtected(policy, environment),
  };
  const environments = [alwaysProtected, 'preview', ...Object.keys(policy.environments)];
  return copyResult(route, await copyState(route, { ...context, dryRun: input.dryRun === true, environments }), home);
}

async function abortResult(source: CopyEnd, target: CopyEnd | undefined): Promise<CommandResult> {
  const wasCopying = await abortCopy(source, target);
  const summary = wasCopying ? `Aborted the copy. The state stays in ${source.name}.` : 'There is no copy to abort.';
  return textResult([summary], { status: wasCopying ? 'aborted' : 'no-copy' });
}
