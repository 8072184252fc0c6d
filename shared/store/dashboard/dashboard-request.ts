import { type CheckboxMarker, checkboxKey } from '../../model/dashboard/checkbox.ts';

/**
 * `asked`: not processed yet. `nameless`: the author is unknown. `working`: the request started or approved a run. The other states are final
 * and clear the checkbox.
 */
type DashboardRequestState = 'asked' | 'nameless' | 'working' | 'done' | 'refused' | 'expired' | 'withdrawn';

/** A request made by checking a dashboard checkbox, stored at `DASH#<repository>` / `TICK#<checkbox id>`. */
export interface DashboardRequest extends CheckboxMarker {
  readonly repository: string;
  /** The requester according to the edit history, if known. */
  readonly by?: { readonly login: string; readonly type: string };
  /** When the checkbox was checked, by GitHub's clock (ISO 8601, whole seconds). */
  readonly at: string;
  /** When the same user last checked the checkbox again while this request was active. */
  readonly last?: string;
  /** Login and time that distinguish this request from the first one for the same checkbox. */
  readonly again?: string;
  /** The request came from an outdated page, after the checkbox's earlier request had finished. */
  readonly late?: true;
  readonly state: DashboardRequestState;
  /** The run that the request started or approved. */
  readonly started?: string;
  /** The result message for the requester, as masked Markdown. */
  readonly say?: string;
  /** Keeps the request in the sweep's index until the dashboard shows its result. */
  readonly status?: string;
  /** The result comment has been posted. */
  readonly notified?: true;
  readonly version: string;
}

/** Whether the request is unfinished, so that its checkbox stays checked. */
export const isActiveRequest = ({ state }: Pick<DashboardRequest, 'state'>): boolean =>
  state === 'asked' || state === 'nameless' || state === 'working';

/** The current sequence number (`no`) of each checkbox, by {@link checkboxKey}. */
export function currentCheckboxNumbers(requests: readonly DashboardRequest[]): ReadonlyMap<string, number> {
  const checkboxNumbers = new Map<string, number>();
  for (const request of requests) {
    if (isActiveRequest(request) || request.state === 'withdrawn') continue;
    const key = checkboxKey(request);
    checkboxNumbers.set(key, Math.max(checkboxNumbers.get(key) ?? 0, request.no + 1));
  }
  // If two users checked the same checkbox, it keeps its number until both requests finish.
  for (const request of requests.filter(isActiveRequest)) checkboxNumbers.set(checkboxKey(request), request.no);
  return checkboxNumbers;
}
