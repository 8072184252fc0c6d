import { type CommandIntake, commandIntake } from '../../events/command-intake.ts';
import type { Said } from '../../events/said.ts';
import { LockkeeperError, type Problem, problemOf } from '../errors/error.ts';
import { sayFreeze } from '../freeze/say-freeze.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import { confirmLine } from '../rulings/confirm-line.ts';
import { optionsOfSaid, ruleLine } from '../rulings/rule-line.ts';
import type { Ruler } from '../rulings/ruling.ts';
import { judgeRemover, judgeRuler } from '../rulings/who-may-rule.ts';
import { cancelRun, environmentsAsked } from '../run/cancel.ts';
import { createRun, type NewRun } from '../run/create-run.ts';
import { loadPolicy } from '../run/load-policy.ts';
import { takenBy } from '../run/prepare-removal.ts';
import { retryRun } from '../run/retry.ts';
import { runScope } from '../run/run-scope.ts';
import { readRun } from '../run/run-store.ts';
import { runThatUndoes, undoRun } from '../run/undo.ts';
import type { ControlWorld } from '../run/world.ts';
import { equal } from '../table/condition.ts';
import { commandKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { judgeCaller, repositoryOfCommand } from './command-caller.ts';
import { runOfCommand } from './command-run.ts';
import { scanOfCommand } from './command-scan.ts';

/**
 * Processes a CLI command and stores the run id or error for the CLI to read (P6). Safe to repeat after a crash, because the run id is derived
 * from the command id.
 */
export async function commandStep(world: ControlWorld, id: string): Promise<void> {
  const item = await world.table.get(commandKey(id));
  if (!item) return world.log.warn('the message refers to an unknown record', { run: id });
  const { pk: _pk, sk: _sk, ...attributes } = item;
  const command = commandIntake.parse(attributes);
  if (command.status !== 'recorded') return;
  const answer = await answerTo(world, command);
  await answerCommand(world, command.id, 'done', answer);
}

/** The first result written wins. */
export async function answerCommand(
  world: Pick<ControlWorld, 'table' | 'ids'>,
  id: string,
  status: 'done' | 'died',
  answer: { readonly run?: string } | { readonly problem: Problem },
): Promise<void> {
  await write(world, commandKey(id), { set: { status, ...answer }, remove: ['since'] }, equal('status', 'recorded'));
}

async function answerTo(world: ControlWorld, command: CommandIntake): Promise<{ run?: string } | { problem: Problem }> {
  try {
    const run = await start(world, command);
    return run === undefined ? {} : { run };
  } catch (error) {
    const problem = problemOf(error);
    if (triedAgain.has(problem.code)) throw error;
    return { problem: { ...problem, message: world.redactor.mask(problem.message) } };
  }
}

/** Returns the run id, or undefined for commands that need no run. */
async function start(world: ControlWorld, recorded: CommandIntake): Promise<string | undefined> {
  const repository = await repositoryOfCommand(world, recorded);
  const policy = await loadPolicy(world, repository);
  const command = { ...recorded, person: judgeCaller(policy, recorded) };
  const { intent, said } = command;
  if (said?.verb === 'confirm') return confirmed(world, repository, policy, command, said.line);
  if (intent === 'freeze' || intent === 'unfreeze') return frozen(world, repository, policy, command);
  if (intent === 'drift') return scanOfCommand(world, repository, policy, command);
  if (intent !== 'retry' && intent !== 'cancel' && intent !== 'undo') {
    const run = await runOfCommand(world, repository, policy, { ...command, intent });
    if (run.intent === 'destroy' || run.intent === 'prune') await mayRemove(world, policy, run, rulerOf(command.person));
    return createRun(world, command.id, said ? await ruled(world, command, run, said) : run);
  }
  const again = await readRun(world.table, command.again ?? '');
  if (again?.repository.id !== repository.id)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: `Run ${command.again} was not found in this repository.` });
  const by = rulerOf(command.person);
  if (intent === 'cancel') {
    await judgeRuler(world, by, { repository, policy, environments: environmentsAsked(again) });
    await cancelRun(world, again, { name: by.name });
    return again.id;
  }
  if (intent === 'undo') {
    const undoing = runThatUndoes(again, { restore: command.restore });
    await mayRemove(world, policy, undoing, by);
    return undoRun(world, again, { start: command.id, restore: command.restore, triggeredBy: command.person.name });
  }
  if (again.intent === 'destroy' || again.intent === 'prune') await mayRemove(world, policy, again, by);
  return retryRun(world, again, command.id, command.person.name);
}

/** Resumes the run waiting on a manual step, even if its pull request is closed or its branch is deleted. */
async function confirmed(world: ControlWorld, repository: Repository, policy: Policy, command: CommandIntake, line: string): Promise<string> {
  const where = await runOfCommand(world, repository, policy, { ...command, intent: 'destroy' });
  const { id, person, receivedAt } = command;
  return confirmLine(world, runScope(where), line, { by: rulerOf(person), start: id, at: receivedAt });
}

/** Requires an approver in a protected environment, and write access elsewhere. */
async function frozen(
  world: ControlWorld,
  repository: Repository,
  policy: Policy,
  { id, environment, person, receivedAt, freeze }: CommandIntake,
): Promise<undefined> {
  const by = rulerOf(person);
  await judgeRuler(world, by, { repository, policy, environments: [environment] });
  await sayFreeze(world, { policy, repository, environment }, freeze ? { ...freeze, reason: world.redactor.mask(freeze.reason) } : 'thaw', {
    by,
    start: id,
    at: receivedAt,
  });
  world.log.info(freeze ? 'environment frozen' : 'environment unfrozen', { environment, repository: repository.id, by: by.name });
  return undefined;
}

/** Authorizes removal of protected resources before the run is created. The run still requires approval. */
async function mayRemove(world: ControlWorld, policy: Policy, run: NewRun, by: Ruler): Promise<void> {
  if (run.intent === 'prune' && !run.options.confirmed) return;
  await judgeRemover(world, by, run, policy, takenBy(run, await readLedger(world.table, runScope(run))));
}

const rulerOf = ({ name, principal }: CommandIntake['person']): Ruler => ({ name: name ?? '', through: 'aws', principal });

/** Records the line command before the run that uses it is created. */
async function ruled(world: ControlWorld, { id, person, receivedAt }: CommandIntake, run: NewRun, said: Said): Promise<NewRun> {
  await ruleLine(world, run, said, rulerOf(person), id, receivedAt);
  return { ...run, options: optionsOfSaid(run.options, said) };
}

/** Other errors are reported immediately, because the user is waiting. */
const triedAgain: ReadonlySet<string> = new Set(['PROVIDER_AGAIN', 'PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT', 'STORE_UNREACHABLE', 'INTERNAL']);
