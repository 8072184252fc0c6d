/** One check on a simulated GitHub, for `wait_for`. */
import { startSim } from '../../../infra/simulator/sim.ts';
import type { Caller } from '../cli-caller.ts';
import type { Place } from './row.ts';

export const checkName = 'test';

export interface Ci {
  /** Reports on the commit that is checked out. */
  report(state: 'in_progress' | 'success' | 'failure'): void;
}

/** Also points the user's commands at it. */
export async function startCi({ environment, git }: Caller, afterTest: Place['afterTest']): Promise<Ci> {
  const sim = await startSim();
  afterTest(() => sim.stop());
  Object.assign(environment, {
    GITHUB_API_URL: sim.urls.github,
    GITHUB_REPOSITORY: 'acme/storefront',
    GITHUB_TOKEN: 'made-up-github-token',
  });
  let pushed: string | undefined;
  return {
    report(state) {
      const sha = git('rev-parse', 'HEAD');
      if (sha !== pushed) sim.control.edit('github.push', { branch: 'main', sha });
      pushed = sha;
      sim.control.edit('github.check', { ref: sha, name: checkName, state });
    },
  };
}
