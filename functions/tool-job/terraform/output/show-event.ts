import type { LiveLog } from '../../diagnostics/live-log.ts';
import type { ToolEvent } from './events.ts';

const instanceKey = /\["(?:[^"\\]|\\.)*"\]/g;

/**
 * Shows an event that holds no value. Diagnostics and the output of provisioners can hold one that only a later `show` marks as sensitive. So
 * can an instance key, until the plan has been read.
 */
export function showEvent(live: LiveLog, event: ToolEvent | undefined, command: string | undefined): void {
  const show = (text: string): void => live.show(command === 'apply' ? text : text.replace(instanceKey, '[…]'));
  if (event?.event === 'progress') show(event.message);
  if (event === undefined || !('action' in event)) return;
  show(`${event.address}: ${event.action} ${event.event}`);
  if (event.event === 'begun') live.resources.begin(event.address);
  else live.resources.end(event.address, event.event === 'done' ? 'done' : 'failed');
}
