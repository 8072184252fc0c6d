import { type CommandRecord, commandRecord } from '../../../events/command-record.ts';
import type { HoldAnswer } from '../../../events/hold-command.ts';
import type { TestedReceiver } from '../../../events/notify-test.ts';
import { type RetireCommand, retireCommand } from '../../../events/retire-command.ts';
import { readerAt, type Topic } from '../../advice/reader.ts';
import { authorizeActor, authorizeRemoval } from '../../approvals/decisions/authorize.ts';
import { authorizeHold } from '../../approvals/holds/hold-voters.ts';
import { setFreeze } from '../../approvals/set-freeze.ts';
import { codedError, LockkeeperError, problemOf, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { affectedEnvironments, cancelRun } from '../../lifecycle/control/cancel.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Policy } from '../../model/config/policy.ts';
import { commandCodec } from '../../model/event/codec.ts';
import { hasPurpose, isRemoval } from '../../model/run/purpose/purpose.ts';
import { purposeTraits, traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { runScope } from '../../model/run/run.ts';
import type { Repository } from '../../ports/code-host.ts';
import { testNotifications } from '../../reporting/publish/notifications/test-notifications.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { assertNotMoved } from '../../store/moves/move-mark.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { buildUndoRun, undoRun } from '../../store/runs/undo.ts';
import { commandKey } from '../../table/keys.ts';
import { selectForRemoval } from '../../workflows/release/prepare-removal.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../requests/change-holds.ts';
import { confirmLine } from '../requests/confirm-line.ts';
import { answerOf } from '../requests/hold-command.ts';
import { recordHotfix } from '../requests/record-hotfix.ts';
import { authorizeLineCommand, startLineCommand } from '../requests/record-line-command.ts';
import { startRollback } from '../requests/start-rollback.ts';
import { identifyCaller, resolveCommandRepository } from './command-caller.ts';
import { type CommandResult, storeCommandResult } from './command-result.ts';
import { buildCommandRun, startCommandExec, startCommandScan } from './command-run.ts';
import { retireRepository, stillReachable } from './retire.ts';

/**
 * Processes a CLI command and stores the run id or error for the CLI to read (P6). Safe to repeat after a crash, because the run id is derived
 * from the command id.
 */
export async function commandStep(ports: Ports, id: string): Promise<void> {
  const item = await ports.table.get(commandKey(id));
  if (!item) return ports.log.warn('the message refers to an unknown record', { run: id });
  const { pk: _pk, sk: _sk, ...attributes } = item;
  const command =
    attributes['intent'] === 'retire'
      ? retireCommand.parse(attributes)
      : commandCodec.decode(commandRecord.parse(attributes));
  if (command.status !== 'recorded') return;
  const result = await tryCommand(ports, command);
  await storeCommandResult(ports, command.id, 'done', result, command.intent === 'retire' ? {} : topicOf(command));
}

interface Caller {
  readonly repository: Repository;
  readonly policy: Policy;
  readonly by: Actor;
}

function topicOf({ environment, pullRequest, branch, path, again, lineCommand }: CommandRecord): Topic {
  return again === undefined
    ? { environment, pullRequest, branch, plan: path, line: lineCommand?.line }
    : { run: again };
}

async function tryCommand(ports: Ports, command: CommandRecord | RetireCommand): Promise<CommandResult> {
  try {
    if (command.intent === 'retire') return { retired: await retireRepository(ports, command) };
    const started = await start(ports, command);
    if (Array.isArray(started)) return { tested: started };
    return typeof started === 'object' ? { held: started } : definedFields({ run: started });
  } catch (error) {
    const problem = problemOf(error);
    if (retryableCodes.has(problem.code)) throw error;
    return { problem: { ...problem, message: ports.redactor.mask(problem.message) } };
  }
}

/** Returns the run id, or the answer, if any, of a command that needs no run. */
async function start(
  ports: Ports,
  recorded: CommandRecord,
): Promise<string | HoldAnswer | TestedReceiver[] | undefined> {
  const repository = await resolveCommandRepository(ports, recorded);
  // A run that is still open must be able to end.
  if (recorded.intent !== 'cancel') await assertNotMoved(ports.table, repository.id);
  const policy = await loadPolicy(ports, repository);
  const command = { ...recorded, person: identifyCaller(policy, recorded) };
  const { intent, lineCommand } = command;
  const by = actorOf(command.person);
  if (intent === 'exec') return startCommandExec(ports, { repository, policy, by }, command);
  if (lineCommand?.verb === 'confirm') return confirmManualStep(ports, repository, policy, command, lineCommand.line);
  if (intent === 'freeze' || intent === 'unfreeze') return changeFreeze(ports, repository, policy, command);
  if (intent === 'hold' || intent === 'unhold') return answerHoldCommand(ports, { repository, policy, by }, command);
  if (intent === 'rollback') {
    const { id, environment, rollback = {} } = command;
    const origin = { person: by, start: id };
    return (await startRollback(ports, { repository, policy, environment }, origin, rollback)).id;
  }
  if (intent === 'notify-test') return answerNotifyTest(ports, { repository, policy, by }, command);
  if (intent === 'drift') return startCommandScan(ports, repository, policy, command);
  if (intent !== 'retry' && intent !== 'cancel' && intent !== 'undo' && intent !== 'hotfix') {
    const run = await buildCommandRun(ports, repository, policy, { ...command, intent });
    if (isRemoval(purposeTraits[run.purpose.name].intent)) await authorizeRunRemoval(ports, policy, run, by);
    if (!lineCommand) return createRun(ports, command.id, run);
    const origin = { by, start: command.id, at: command.receivedAt };
    await authorizeLineCommand(ports, run, lineCommand, origin);
    return startLineCommand(ports, run, lineCommand, origin);
  }
  return actOnRun(ports, repository, policy, command);
}

/** `retry`, `cancel`, `undo` and `hotfix`. */
async function actOnRun(ports: Ports, repository: Repository, policy: Policy, command: CommandRecord): Promise<string> {
  const { intent } = command;
  const target = await readRun(ports.table, command.again ?? '');
  if (target?.repository.id !== repository.id)
    throw codedError('NOT_FOUND', `Run ${command.again} was not found in this repository.`);
  const by = actorOf(command.person);
  if (intent === 'hotfix') {
    const origin = { person: by, at: command.receivedAt, start: command.id };
    return recordHotfix(ports, policy, target, { reason: '', ...command.hotfix, ...origin });
  }
  if (intent === 'cancel') {
    await authorizeActor(ports, by, { repository, policy, environments: affectedEnvironments(target) });
    await cancelRun(ports, target, { name: by.name });
    return target.id;
  }
  if (intent === 'undo') {
    const undoSpec = buildUndoRun(target, { restore: command.restore });
    await authorizeRunRemoval(ports, policy, undoSpec, by);
    return undoRun(ports, target, { start: command.id, restore: command.restore, triggeredBy: command.person.name });
  }
  if (traitsOf(target).retires) throw new LockkeeperError(stillReachable(repository));
  if (isRemoval(target.request.intent)) await authorizeRunRemoval(ports, policy, { ...target, ...target.request }, by);
  if (hasPurpose(target, 'rollback'))
    await authorizeHold(ports, { repository, policy, environment: target.environment }, by);
  return retryRun(ports, target, command.id, command.person.name);
}

/** Resumes the run waiting on a manual step, even if its pull request is closed or its branch is deleted. */
async function confirmManualStep(
  ports: Ports,
  repository: Repository,
  policy: Policy,
  command: CommandRecord,
  line: string,
): Promise<string> {
  const where = await buildCommandRun(ports, repository, policy, { ...command, intent: 'destroy' });
  const { id, person, receivedAt } = command;
  return confirmLine(ports, runScope(where), line, { by: actorOf(person), start: id, at: receivedAt });
}

/** Requires an approver in a protected environment, and write access elsewhere. */
async function changeFreeze(
  ports: Ports,
  repository: Repository,
  policy: Policy,
  { id, environment, person, receivedAt, freeze }: CommandRecord,
): Promise<undefined> {
  const by = actorOf(person);
  await authorizeActor(ports, by, { repository, policy, environments: [environment] });
  const change = freeze ? { ...freeze, reason: ports.redactor.mask(freeze.reason) } : 'thaw';
  await setFreeze(ports, { policy, repository, environment }, change, { by, start: id, at: receivedAt });
  const fields = { environment, repository: repository.id, by: by.name };
  ports.log.info(freeze ? 'environment frozen' : 'environment unfrozen', fields);
  return undefined;
}

/** Authorizes removal of protected resources before the run is created. The run still requires approval. */
async function authorizeRunRemoval(ports: Ports, policy: Policy, run: NewRun, by: Actor): Promise<void> {
  if (run.purpose.name === 'list-orphans') return;
  const ledger = await readLedger(ports.table, runScope(run));
  await authorizeRemoval(ports, by, run, policy, selectForRemoval({ request: run }, ledger));
}

const actorOf = ({ name, principal }: CommandRecord['person']): Actor => ({
  name: name ?? '',
  through: 'aws',
  principal,
});

/** Other errors are reported immediately, because the user is waiting. */
const retryableCodes: ReadonlySet<string> = new Set([
  'PROVIDER_AGAIN',
  'PROVIDER_TRANSIENT',
  'PROVIDER_TIMEOUT',
  'STORE_UNREACHABLE',
  'INTERNAL',
]);

/** Carries out `hold` or `unhold` for the CLI. */
async function answerHoldCommand(
  ports: Ports,
  { repository, policy, by: person }: Caller,
  { id, intent, environment, receivedAt: at, hold: { plan, commit, reason = '' } = {} }: CommandRecord,
): Promise<HoldAnswer> {
  const place = { repository, policy, environment };
  return answerOf(
    intent === 'hold'
      ? await holdAndAnnounce(ports, place, { person, start: id, plan, commit, reason })
      : await voteAndAnnounce(ports, place, { person, at, plan, covers: (hold) => hold.at <= at }),
    readerAt(ports, 'terminal', { environment }),
  );
}

/** Carries out `doctor --send-test`, for a caller with write access. Only the controller shows that its role and network reach the receivers. */
async function answerNotifyTest(
  ports: Ports,
  { repository, policy, by }: Caller,
  command: CommandRecord,
): Promise<TestedReceiver[]> {
  const { receivers } = ports;
  if (!receivers) throw usageError('A simulated installation sends no notifications.');
  await authorizeActor(ports, by, { repository, policy, environments: [] });
  return testNotifications({ ...ports, receivers }, { repository, policy, ...command.notifyTest, start: command.id });
}
