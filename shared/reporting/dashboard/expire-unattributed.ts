import type { Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';

/** How long to wait for the edit history to show who checked a checkbox. */
const attributionTimeoutMs = 15 * 60_000;

/** Expires requests whose author is still unknown after the timeout, which clears their checkboxes. `waits` is true if any unattributed request remains. */
export async function expireUnattributed(
  ports: Ports,
  ticks: readonly DashboardRequest[],
): Promise<{ readonly ticks: readonly DashboardRequest[]; readonly waits: boolean }> {
  const now = ports.clock.now();
  const after: DashboardRequest[] = [];
  for (const request of ticks) {
    const late = request.state === 'nameless' && now - Date.parse(request.at) > attributionTimeoutMs;
    after.push((late && (await updateDashboardRequest(ports, request, { state: 'expired' }))) || request);
  }
  return { ticks: after, waits: after.some(({ state }) => state === 'nameless') };
}
