import { z } from 'zod';
import { unsupported } from '../template/unsupported.ts';

/** About 24.8 days. Node.js fires longer timers immediately. */
export const maxTimerSeconds = 2_147_483;

/** The parameter that passes a task's timeout to its handler. */
export const timeoutField = 'lockkeeper:timeout';

const state = z.looseObject({
  Type: z.string(),
  QueryLanguage: z.string().optional(),
  Resource: z.string().optional(),
  Parameters: z.record(z.string(), z.unknown()).optional(),
  TimeoutSeconds: z.number().optional(),
  TimeoutSecondsPath: z.string().optional(),
  HeartbeatSeconds: z.number().optional(),
});
type State = z.infer<typeof state>;

const definitionSchema = z.looseObject({
  StartAt: z.string(),
  States: z.record(z.string(), state),
  QueryLanguage: z.string().optional(),
  TimeoutSeconds: z.number().optional(),
});
/** The supported subset of Amazon States Language. */
export type Definition = z.infer<typeof definitionSchema>;

export interface Task {
  readonly state: string;
  readonly resource: string;
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** Map, Parallel and Wait are unsupported because the template does not use them. */
const knownTypes = new Set(['Task', 'Choice', 'Pass', 'Succeed', 'Fail']);

/** Parses a definition, rejecting features that would be silently ignored. @throws LockkeeperError TEMPLATE_UNSUPPORTED with the logical id and state name. */
export function readDefinition(owner: string, text: string): Definition {
  const definition = definitionSchema.parse(JSON.parse(text));
  const languages = [definition.QueryLanguage, ...Object.values(definition.States).map((one) => one.QueryLanguage)];
  if (languages.includes('JSONata')) throw unsupported(owner, 'the local emulator supports JSONPath, not JSONata');
  for (const [name, one] of Object.entries(definition.States)) {
    if (!knownTypes.has(one.Type))
      throw unsupported(owner, `its state ${name} is a ${one.Type}, which the local emulator does not support`);
    if (one.HeartbeatSeconds !== undefined)
      throw unsupported(owner, `its state ${name} has a heartbeat, which the local emulator does not support`);
  }
  return definition;
}

export const tasksOf = ({ States }: Definition): Task[] =>
  Object.entries(States).flatMap(([name, { Type, Resource = '', Parameters = {} }]) =>
    Type === 'Task' ? [{ state: name, resource: Resource, parameters: Parameters }] : [],
  );

/** Moves task timeouts into parameters. The library resolves `TimeoutSecondsPath` against parameters rather than state input, and defaults to one minute. */
export function runnable(definition: Definition): Definition {
  const { TimeoutSeconds } = definition;
  const bounded = TimeoutSeconds === undefined ? {} : { TimeoutSeconds: Math.min(TimeoutSeconds, maxTimerSeconds) };
  const states = Object.entries(definition.States).map(([name, one]) => [
    name,
    one.Type === 'Task' ? withTimeoutParameter(one) : one,
  ]);
  return { ...definition, ...bounded, States: Object.fromEntries(states) };
}

function withTimeoutParameter({
  TimeoutSecondsPath,
  TimeoutSeconds = maxTimerSeconds,
  Parameters = {},
  ...task
}: State): State {
  const own =
    TimeoutSecondsPath === undefined
      ? { [timeoutField]: TimeoutSeconds }
      : { [`${timeoutField}.$`]: TimeoutSecondsPath };
  return { ...task, TimeoutSeconds: maxTimerSeconds, Parameters: { ...Parameters, ...own } };
}
