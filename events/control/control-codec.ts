import { controlFormat } from './control-format.ts';
import type { ControlMessage, DashboardMessage } from './control-message.ts';

/** The fixed fields of each control message that is not about a run. */
export const controlHeader = {
  missedEvents: { format: controlFormat.missedEvents, look: 'lost', group: 'schedule' },
  cleanUp: { format: controlFormat.cleanUp, look: 'left', group: 'schedule' },
  scan: { format: controlFormat.scan, look: 'scan' },
  toolEnded: { format: controlFormat.toolEnded, look: 'tool-job', group: 'tool-job' },
  publish: { format: controlFormat.publish, look: 'publish' },
} as const;

/** Asks for an update of the repository's dashboard or, with `requestKey`, for processing the request with that sort key. */
export const dashboardMessage = (repository: string, requestKey?: string): DashboardMessage => ({
  format: controlFormat.dashboard,
  look: 'dashboard',
  ...(requestKey !== undefined && { tick: requestKey }),
  group: repository,
});

export const requestKeyOf = (message: DashboardMessage): string | undefined => message.tick;
export const kindOf = (message: Exclude<ControlMessage, { run: string }>): string => message.look;
