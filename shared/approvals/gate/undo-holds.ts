/** Decides which environments an undo puts on hold, and adds a warning about them to its report. */

import { advised } from '../../errors/advice.ts';
import { hasCode } from '../../errors/error.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import { isOwnUndo, type Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHolds } from '../../store/holds/holds.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { listed } from '../../text/quoted.ts';
import { holdAddress } from './holds-of-run.ts';

interface Undo {
  /** Of the hold that it would set. */
  readonly id: string;
  /** The undone run, unless it has expired. */
  readonly release: Run | undefined;
  readonly writes: boolean;
}

/**
 * An environment keeps one hold for all undos of a release. After its lift, only an undo that writes sets another.
 */
export async function notHeldForUndo(
  ports: Ports,
  run: Run,
  environments: readonly string[],
  { id, release, writes }: Undo,
): Promise<string[]> {
  if (!writes && release && !(await hasChanged(ports, release))) return [];
  const suffices = (one: Hold): boolean => isOwnUndo(run, one.cause) && one.id !== id && (isActive(one) || !writes);
  const found: string[] = [];
  for (const one of environments)
    if (!(await readHolds(ports.table, holdAddress(run, one))).some(suffices)) found.push(one);
  return found;
}

async function hasChanged(ports: Ports, release: Run): Promise<boolean> {
  try {
    const { lines, notUndone } = await readCurrentReport(ports, release);
    return notUndone.length > 0 || lines.some(({ status }) => status === 'applied');
  } catch (error) {
    if (hasCode(error, 'RECEIPT_CORRUPT')) return true;
    throw error;
  }
}

/** Returns the run with a warning that names the held environments. */
export async function warnOfHolds<R extends Run>(
  ports: Ports,
  run: R,
  holds: readonly Hold[],
  writes: boolean,
): Promise<R> {
  const [undo, { warnings = [] }] = [purposeIf(run, 'undo'), run.progress];
  if (!undo || holds.length === 0 || warnings.some(({ code }) => code === 'ENV_HELD')) return run;
  const restore = {
    verb: 'undo',
    run: undo.run,
    flags: { restore: true },
    when: 'If the run updated values',
    to: 'take them back',
  } as const;
  const warning = {
    code: 'ENV_HELD',
    message: `This undo holds ${listed(holds.map(({ environment }) => environment))}, so the next release there needs approval.`,
    ...advised('Revert the commit too.', !writes && !undo.restore && restore),
  } as const;
  return { ...run, ...(await saveRunOrRetry<Run>(ports, run, { progress: { warnings: [...warnings, warning] } })) };
}
