/** Starts the runs that bring a preview in line with the policy, without a push (P13). */

import { definedFields } from '../../json/defined-fields.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isReadOnly } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { hasPlace, readOccupancy, readPlaces } from '../../store/previews/places.ts';
import { type PreviewTarget, previewTarget } from '../../store/previews/preview-record.ts';
import { createRun } from '../../store/runs/create-run.ts';

/** The run decides under the lease, and does nothing if nothing has changed. @param start an idempotency key. */
export async function startPreviewCheck(
  ports: BasePorts,
  start: string,
  target: PreviewTarget,
  triggeredBy?: string,
): Promise<void> {
  await createRun(ports, `${start}#${target.scope}`, {
    ...previewTarget(target),
    ...definedFields({ triggeredBy }),
    purpose: { name: 'preview-check' },
    options: { busy: 'wait' },
  });
}

/** Starts the queued previews for which the end of this run has freed a place. After a crash, the sweep does. */
export async function startQueuedPreviews(ports: Ports, run: Run, report: RunReport): Promise<void> {
  const { repository, environment } = run;
  const mayFree = report.managed === 0 && report.status !== 'superseded' && !isReadOnly(report.kind);
  if (!mayFree || run.pullRequest === undefined || !modeOf(ports).hasTimers) return;
  const places = await readPlaces(ports.table, repository.id, environment);
  if (places.queue.length === 0 || (await findActiveFreeze(ports, { repository, environment, settings: {} }))) return;
  const now = await readOccupancy(ports.table, repository.id, environment, places);
  for (const { target, preview } of now.records) {
    // A run that fails before it asks for its place leaves the version alone, and so does not start another.
    if (preview.state === 'queued' && hasPlace(now, target.scope, places.max ?? 0))
      await startPreviewCheck(ports, `place#${places.version}`, { ...target, repository });
  }
}
