import type { LineCommandRequest } from '../../../events/line-command.ts';
import { authorizeActor } from '../../approvals/authorize.ts';
import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import { loadPlan } from '../../lifecycle/prepare/load-plan.ts';
import type { RunOptions } from '../../model/run/run-request.ts';
import { environmentsOf, runScope } from '../../model/run/run-scope.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { recordOverrideForRun } from '../../store/overrides/adoption.ts';
import { assertLineExists, overrideForLineCommand } from '../../store/overrides/line-command.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { runIdOf } from '../../store/runs/create-run.ts';

/**
 * Validates and authorizes a line command, then stores its override. The caller creates the run. Safe to repeat with the same `start`.
 * @param start id of the event or command.
 * @param at when the command was given (ISO 8601).
 * @throws LockkeeperError USAGE for an unknown line or invalid acceptance, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, or a plan file or code host
 * error.
 */
export async function recordLineCommand(
  ports: Ports,
  run: PlanLocation,
  command: LineCommandRequest,
  by: Actor,
  start: string,
  at: string,
): Promise<void> {
  for (const line of command.verb === 'recreate' ? (command.others ?? []) : [])
    await recordLineCommand(ports, run, { verb: 'recreate', line }, by, start, at);
  const override = overrideForLineCommand(command, by, at);
  const { lines, policy } = await loadPlan(ports, run);
  const ids = lines.map(({ id }) => id);
  assertLineExists(command.line, ids);
  const line = lines.find(({ id }) => id === command.line);
  const writes =
    line && ports.registry.find(line.adapter, line.op)?.writesEnvironment(line.params, line.provider, contextOf(run));
  const scope = runScope(run);
  const wrote = (await readLedgerLine(ports.table, scope, command.line))?.wrote ?? [];
  await authorizeActor(ports, by, {
    repository: run.repository,
    policy,
    environments: environmentsOf(run, { ...(writes === undefined ? {} : { writes }), wrote }),
  });
  if (!override) return;
  const masked =
    override.reason === undefined ? override : { ...override, reason: ports.redactor.mask(override.reason) };
  await recordOverrideForRun(ports, scope, start, runIdOf(start, run), masked);
  ports.log.info('override recorded', { scope, line: command.line, kind: override.kind, through: by.through });
}

export function optionsForLineCommand(
  options: RunOptions,
  { verb, line, others = [] }: LineCommandRequest,
): RunOptions {
  if (verb === 'recreate') return { ...options, recreate: [line, ...others] };
  if (verb === 'reconcile') return { ...options, reconcile: [line] };
  if (verb === 'accept') return { ...options, accept: line };
  return verb === 'adopt' ? { ...options, adopt: line } : options;
}
