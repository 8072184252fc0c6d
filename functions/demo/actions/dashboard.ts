import type { Issue } from '../../../infra/simulator/github/state.ts';
import { dashboardRequestOf, scanOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { check } from '../context/chapter.ts';
import { type DemoContext, untilIdle } from '../context/context.ts';
import { isPausedOrDone } from '../harness/harness.ts';
import { advanceUntil } from '../harness/until.ts';
import { repositoryOf, sendWebhook } from './pull-requests.ts';

/** User actions on the dashboard issue. */

/** Waits until the dashboard contains the given text. */
export function dashboardOf(context: DemoContext, says: string): Promise<Issue> {
  let issue: Issue | undefined;
  const what = (): string => `the dashboard to show “${says}”: ${issue?.body ?? 'no dashboard'}`;
  return advanceUntil(context.harness.emulator, what, (working) => {
    if (working) return undefined;
    const issues = (repositoryOf(context)?.issues ?? []).filter(({ open }) => open);
    check(issues.length <= 1, 'there is one dashboard', issues.length);
    [issue] = issues;
    return issue?.body.includes(says) ? issue : undefined;
  });
}

/** Invokes the schedule and waits for the scan that it starts. */
export async function scheduledScan(context: DemoContext): Promise<Run> {
  const before = new Set((await context.harness.runs({ list: 'scan' })).map(({ id }) => id));
  await context.harness.emulator.invoke('schedule', { scheduledAt: new Date().toISOString() });
  return newRun(context, 'scan', (run) => scanOf(run)?.by === 'schedule' && !before.has(run.id));
}

/** Selects a checkbox, on a stack's row if `line` is given, and waits for the run that it starts. */
export async function selectCheckbox(
  context: DemoContext,
  number: number,
  box: 'apply' | 'repair',
  author: string,
  line?: string,
): Promise<Run> {
  await editCheckbox(context, number, line === undefined ? `<!-- lockkeeper:${box} ` : ` line="${line}"`, author);
  const isRequested = (run: Run): boolean =>
    dashboardRequestOf(run)?.box === box && dashboardRequestOf(run)?.line === line;
  return newRun(context, 'run', isRequested);
}

/** Selects the rescan checkbox and waits for the scan. */
export async function rescan(context: DemoContext, number: number, author: string): Promise<Run> {
  await editCheckbox(context, number, '<!-- lockkeeper:rescan ', author);
  return newRun(context, 'scan', (run) => scanOf(run)?.by === 'person');
}

async function editCheckbox(context: DemoContext, number: number, box: string, author: string): Promise<void> {
  await untilIdle(context);
  const { from } = context.harness.sim.control.edit('github.editIssue', { number, author, tick: box });
  const delivery = await sendWebhook(context, 'issues.edited', { number, from, sender: author });
  check(delivery.status === 202, 'the webhook handler accepts a signed edit', delivery);
}

function newRun({ harness }: DemoContext, list: 'run' | 'scan', which: (run: Run) => boolean): Promise<Run> {
  return advanceUntil(harness.emulator, `the new ${list} to end`, async (working) => {
    const run = working ? undefined : (await harness.runs({ list })).find(which);
    return run && isPausedOrDone(run) ? run : undefined;
  });
}
