/** Who may see what a drift scan found. Every query that can reach a scan asks here. A reader gets its status and its counts. */

import { hasPurpose } from '../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { hasWriteAccess } from '../../shared/ports/code-host.ts';
import type { RunView } from '../web-app/model/views.ts';
import { type Access, Refusal } from './viewer.ts';

/** @param run without it, or if it cannot be read, the answer is that for a scan. */
export function scanRefusal({ permission, repository }: Access, run?: Run): string | undefined {
  if (hasWriteAccess(permission) || (run && !hasPurpose(run, 'scan'))) return undefined;
  return `Reading a drift scan needs push access to ${repository.owner}/${repository.name}.`;
}

/** @throws Refusal */
export function requireScanAccess(access: Access, run?: Run): void {
  const refusal = scanRefusal(access, run);
  if (refusal !== undefined) throw new Refusal(403, refusal);
}

/** Names what stays, so that a new field is withheld too. An error keeps only its code, because its message can quote a live value. */
export function withoutFindings(view: RunView, withheld: string): RunView {
  const { plan, environment, scope, title, run, kind, commit, named, release, branch, startedAt, by, badge } = view;
  const failures = new Set(
    [...view.problems, ...view.lines.flatMap(({ problem }) => problem ?? [])].map(({ code }) => code),
  );
  return {
    ...{ plan, environment, scope, title, run, kind, commit, named, release, branch, startedAt, by, badge, withheld },
    activity: view.activity,
    isScan: view.isScan,
    ...{ digest: undefined, summary: undefined, rollback: undefined, other: undefined, unmanaged: undefined },
    buttons: [],
    next: [],
    links: [],
    lines: [],
    notes: [],
    problems: [...failures].map((code) => ({
      code,
      message: 'The scan met this error. Its details need push access.',
    })),
    events: view.events.map(({ at, round, badge: event }) => ({ at, round, badge: event, detail: '' })),
  };
}
