import { z } from 'zod';
import { controlFormat } from './control-format.ts';

const wake = {
  run: z.string().min(1),
  /** The repository's id: SQS's fair queues keep a busy repository from delaying the others. */
  group: z.string().min(1),
};

/** Wakes the controller for an inbound event or run. The stored item determines the work, never the message. */
// mutation-point: step.message-schema
const wakeMessage = z.strictObject({ format: z.literal(controlFormat.wake), ...wake });

/** Sent by a state machine state that waits for an approval request, approval check or re-plan. The task token resumes it (P7). */
const stateMessage = z.strictObject({
  format: z.literal(controlFormat.task),
  ...wake,
  step: z.enum(['ask', 'guard', 'replan', 'expired']),
  /** Absent for `expired`, which does not wait for a response. */
  token: z.string().min(1).optional(),
  /** When the state was entered (ISO 8601). The most recent token wins. */
  entered: z.string().min(1).optional(),
  /** Name of the waiting execution. It is obsolete if the run has since started another one. */
  execution: z.string().min(1).optional(),
});

/**
 * Asks the controller to poll GitHub for missed events, because the schedule function has no GitHub credentials. Older versions return this
 * message to the queue. `after` is the last repository id compared by a previous message that ran out of time.
 */
const missedEventsMessage = z.strictObject({
  format: z.literal(controlFormat.missedEvents),
  look: z.literal('lost'),
  after: z.string().min(1).optional(),
  group: z.literal('schedule'),
});

/**
 * Nightly request to clean up after closed pull requests and deleted branches. `after` is the last scope checked by a previous message that
 * ran out of time. Scopes are ordered by repository id, then by sort key.
 */
const cleanUpMessage = z.strictObject({
  format: z.literal(controlFormat.cleanUp),
  look: z.literal('left'),
  after: z.strictObject({ repository: z.string().min(1), order: z.string().min(1) }).optional(),
  group: z.literal('schedule'),
});

/** Requests a refresh of a repository's dashboard issue. `tick` is the sort key of a dashboard request to process. */
const dashboardMessage = z.strictObject({
  format: z.literal(controlFormat.dashboard),
  look: z.literal('dashboard'),
  tick: z.string().min(1).optional(),
  group: z.string().min(1),
});

/** Starts the scheduled scans of an environment. `slot` is the scheduled time and `group` is the repository id. */
const scanMessage = z.strictObject({
  format: z.literal(controlFormat.scan),
  look: z.literal('scan'),
  environment: z.string().min(1),
  slot: z.iso.datetime(),
  group: z.string().min(1),
});

/** Sent by an EventBridge rule when a tool job ends in CodeBuild. `variables` includes the job token, which identifies the run and line. */
const toolEndedMessage = z.strictObject({
  format: z.literal(controlFormat.toolEnded),
  look: z.literal('tool-job'),
  variables: z.array(z.looseObject({ name: z.string(), value: z.string() })),
  group: z.literal('tool-job'),
});

/** Sends a check or comment that waits in the outbox. `group` is the repository id. Older versions return this message to the queue. */
const publishMessage = z.strictObject({
  format: z.literal(controlFormat.publish),
  look: z.literal('publish'),
  key: z.strictObject({ pk: z.string().startsWith('OUTBOX#'), sk: z.string().min(1) }),
  group: z.string().min(1),
});

export const controlMessage = z.union([
  wakeMessage,
  stateMessage,
  missedEventsMessage,
  cleanUpMessage,
  dashboardMessage,
  scanMessage,
  toolEndedMessage,
  publishMessage,
]);
export type ControlMessage = z.infer<typeof controlMessage>;
export type DashboardMessage = z.infer<typeof dashboardMessage>;
export type CleanUpMessage = z.infer<typeof cleanUpMessage>;
export type ScanMessage = z.infer<typeof scanMessage>;
export type ToolEndedMessage = z.infer<typeof toolEndedMessage>;
