/** Makes the applies of one step fail halfway or in their check, or take longer than a lease and a sweep. It also makes scans fail. */

import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { Harness } from '../../../support/harness/harness.ts';
import { toolFailed } from '../../../support/ports/fake-stacks.ts';
import { checkLine, minute } from '../model/gates.ts';
import type { Trouble } from '../model/move.ts';

const slowMinutes = 20;
/** Long enough for another scope's run to start meanwhile. */
const removalPolls = 6;

export interface Troubles {
  /** Lasts until the next call. A failure strikes once. */
  set(trouble: Trouble | undefined): void;
  /** Whether a job is taking its time. */
  isSlow(): boolean;
  /** Whether the provider refuses this write of an apply. */
  refusesWrite(): boolean;
  /** Whether the provider refuses this read. */
  refusesRead(): boolean;
}

/** Wraps the runner's tool, so call it after the fakes are installed. */
export function installTroubles(
  { runner }: Pick<Harness, 'runner'>,
  now: () => number,
  struck: (trouble: Trouble) => void,
  isScanning: () => boolean,
): Troubles {
  let trouble: Trouble | undefined;
  let writes = 0;
  /** When each slow job ends, by token. */
  const ends = new Map<string, number>();

  function strikes(wanted: Trouble): boolean {
    if (trouble !== wanted) return false;
    trouble = undefined;
    struck(wanted);
    return true;
  }

  const fails = (): boolean => strikes('fails');

  function refusesRead(): boolean {
    const isRefused = trouble === 'unreadable' && isScanning();
    if (isRefused) struck('unreadable');
    return isRefused;
  }

  const { tool } = runner;
  runner.tool = async (work, at) => {
    if (refusesRead()) return { format: 1, toolOutput: '', ...toolFailed('plan-failed') };
    if (work.do === 'plan' || work.destroys) return tool(work, at);
    if (verbOf(work) === checkLine && strikes('unhealthy'))
      return { format: 1, toolOutput: '', ...toolFailed('apply-failed') };
    if (isRemoval(work) && 'SERVICE' in environmentOf(work) && at.step < removalPolls) return 'works';
    if (trouble === 'slow' && !ends.has(at.token)) {
      ends.set(at.token, now() + slowMinutes * minute);
      struck('slow');
    }
    if (now() < (ends.get(at.token) ?? 0)) {
      const output = { text: 'working\n', isCut: false };
      if (at.step === 0) await at.report?.({ output }).catch(() => undefined);
      return 'works';
    }
    const outcome = await tool(work, at);
    if (typeof outcome === 'string' || outcome.did !== 'applied' || isRemoval(work) || !fails()) return outcome;
    const { format, toolOutput, observed, state, changes, plan, outputs } = outcome;
    const progress = {
      done: changes.map(({ address }) => address),
      ...(state && { state }),
      ...(plan && { planned: plan }),
      ...('command' in work && { outputs }),
    };
    return { format, toolOutput, ...(observed && { observed }), ...toolFailed('apply-failed', progress) };
  };

  return {
    set(next) {
      [trouble, writes] = [next, 0];
    },
    isSlow: () => [...ends.values()].some((end) => end > now()),
    refusesRead,
    // The second one, so that there is something to roll back.
    refusesWrite: () => trouble === 'fails' && ++writes === 2 && fails(),
  };
}

const environmentOf = (work: object): object => (work as CommandWork).command.environment;
const verbOf = (work: object): string | undefined => (work as Partial<CommandWork>).command?.text[0];
const isRemoval = (work: object): boolean => verbOf(work) === 'remove';
