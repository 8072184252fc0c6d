import type { CommandResult } from '../../queries/result.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import { redirectConsole } from '../output/redirect-console.ts';
import { followProxyVariables } from '../proxy.ts';
import { gitAccess } from './git-access.ts';
import { inputError, type Step } from './inputs.ts';

/** Runs the command in this job, with the state in PostgreSQL. @throws LockkeeperError, Interrupted */
export async function runOnRunner({ inputs, invocation }: Step, context: Context): Promise<CommandResult> {
  if (inputs['if-approval-required'] === 'wait')
    throw inputError(
      'if-approval-required',
      '`wait` needs `installation`. Use `continue`, and approve in a second job',
    );
  redirectConsole(context);
  followProxyVariables(context.environment, context.reporter.note);
  if (inputs['role-to-assume'] ?? inputs['aws-region'])
    await (await import('./run-in-installation.ts')).signIn(inputs, context);
  // Only this process and its git commands get these. Nothing is written to the checkout.
  Object.assign(process.env, await gitAccess(context));
  return execute(inputs.command, invocation, context);
}
