import type { LineCommandRequest } from '../../../events/line-command.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import { loadPlan } from '../../lifecycle/plan/load-plan.ts';
import type { RunOptions } from '../../model/run/purpose/purpose.ts';
import { environmentsOf, runScope } from '../../model/run/run.ts';
import { contextOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { recordOverrideForRun } from '../../store/overrides/adoption.ts';
import { assertLineExists, overrideForLineCommand } from '../../store/overrides/line-command.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { createRun, type NewRun, runIdOf } from '../../store/runs/create-run.ts';

interface LineOrigin {
  readonly by: Actor;
  /** The id of the event or command. */
  readonly start: string;
  /** When the command was given, ISO 8601. */
  readonly at: string;
}

/**
 * Checks a line command that reaches an installation.
 * @throws LockkeeperError USAGE for an unknown line or invalid acceptance, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, or a plan file or code host
 * error.
 */
export async function authorizeLineCommand(
  ports: Ports,
  run: PlanLocation,
  command: LineCommandRequest,
  origin: LineOrigin,
): Promise<void> {
  const { by, at } = origin;
  for (const line of command.verb === 'recreate' ? (command.others ?? []) : [])
    await authorizeLineCommand(ports, run, { verb: 'recreate', line }, origin);
  overrideForLineCommand(command, by, at);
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
}

/** Stores the command's override, if it has one, and then starts the run that uses it. Safe to repeat with the same `start`. */
export async function startLineCommand(
  ports: Pick<Ports, 'table' | 'ids' | 'queues' | 'clock' | 'log' | 'redactor'>,
  run: NewRun,
  command: LineCommandRequest,
  { by, start, at }: LineOrigin,
): Promise<string> {
  const override = overrideForLineCommand(command, by, at);
  if (override) {
    const scope = runScope(run);
    const masked =
      override.reason === undefined ? override : { ...override, reason: ports.redactor.mask(override.reason) };
    await recordOverrideForRun(ports, scope, start, runIdOf(start, run), masked);
    ports.log.info('override recorded', { scope, line: command.line, kind: override.kind, through: by.through });
  }
  return createRun(ports, start, { ...run, options: optionsForLineCommand(run.options, command) });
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
