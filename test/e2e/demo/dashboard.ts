import type { Issue } from '../../../infra/simulator/github/state.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { rests } from '../house.ts';
import { advanceUntil } from '../until.ts';
import { check } from './expect.ts';
import { quiet, type StoryWorld } from './world.ts';

/** User actions on the dashboard issue. */

/** Waits until the dashboard contains the given text. */
export function dashboardOf({ house }: StoryWorld, says: string): Promise<Issue> {
  let issue: Issue | undefined;
  const what = (): string => `the dashboard to show “${says}”: ${issue?.body ?? 'no dashboard'}`;
  return advanceUntil(house.stack, what, (working) => {
    if (working) return undefined;
    const issues = (house.sim.state().github.repositories[0]?.issues ?? []).filter(({ open }) => open);
    check(issues.length <= 1, 'there is one dashboard', issues.length);
    [issue] = issues;
    return issue?.body.includes(says) ? issue : undefined;
  });
}

/** Invokes the schedule and waits for the scan that it starts. */
export async function scheduledScan(world: StoryWorld): Promise<Run> {
  const before = new Set((await world.house.runs({ list: 'scan' })).map(({ id }) => id));
  await world.house.stack.invoke('schedule', { scheduledAt: new Date().toISOString() });
  return newRun(world, 'scan', (run) => run.options.scan?.by === 'schedule' && !before.has(run.id));
}

/** Selects a checkbox, on a stack's row if `line` is given, and waits for the run that it starts. */
export async function tickBox(world: StoryWorld, number: number, box: 'apply' | 'repair', author: string, line?: string): Promise<Run> {
  await tick(world, number, line === undefined ? `<!-- lockkeeper:${box} ` : ` line="${line}"`, author);
  return newRun(world, 'run', ({ options: { ticked } }) => ticked?.box === box && ticked.line === line);
}

/** Selects the rescan checkbox and waits for the scan. */
export async function rescan(world: StoryWorld, number: number, author: string): Promise<Run> {
  await tick(world, number, '<!-- lockkeeper:rescan ', author);
  return newRun(world, 'scan', (run) => run.options.scan?.by === 'person');
}

async function tick(world: StoryWorld, number: number, box: string, author: string): Promise<void> {
  const { house } = world;
  await quiet(world);
  const { from } = house.sim.control.edit('github.editIssue', { number, author, tick: box });
  const hook = house.sim.control.webhook('issues.edited', { number, from, sender: author });
  const delivery = await house.sim.control.deliver(house.webhookUrl, hook, house.webhookSecret);
  check(delivery.status === 202, 'the webhook handler accepts a signed edit', delivery);
}

function newRun({ house }: StoryWorld, list: 'run' | 'scan', which: (run: Run) => boolean): Promise<Run> {
  return advanceUntil(house.stack, `the new ${list} to end`, async (working) => {
    const run = working ? undefined : (await house.runs({ list })).find(which);
    return run && rests(run) ? run : undefined;
  });
}
