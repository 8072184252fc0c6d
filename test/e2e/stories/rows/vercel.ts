import { apiUrls } from '../../../../infra/simulator/api-urls.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import type { Row } from '../row.ts';

export const vercel: Row = {
  name: 'vercel',
  needs: 'nothing',
  failure: 'PROVIDER_INVALID',
  stories: {
    revert: 'plays',
    repair: { command: ['reconcile', 'app'] },
    rollback: { needs: 'nothing' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'shares' },
    regress: 'plays',
    squash: { needsCommit: false },
  },
  async open({ afterTest }) {
    const sim = await startSim();
    afterTest(() => sim.stop());
    sim.control.set({ vercel: { builds: 'never' } });
    return {
      variables: { ...apiUrls(sim.urls), VERCEL_TOKEN: 'made-up-vercel-token' },
      declare({ version, fails }) {
        // Vercel accepts the first variable and refuses the second, in a batch of creates or in two updates.
        sim.control.set({ vercel: { refuseKeys: fails ? ['ZONE'] : [] } });
        sim.control.clear();
        if (fails) sim.control.rule({ provider: 'vercel', on: 'PATCH /**', skip: 1, fail: { status: 400 } });
        const values = { VERSION: version, ZONE: version };
        return {
          providers: { vercel: { project: 'storefront', team: 'acme' } },
          line: { adapter: 'vercel', op: 'env', target: 'preview', branch: '*', values },
        };
      },
      read: async () =>
        sim
          .stateOf('vercel')
          .projects.flatMap(({ variables }) => variables)
          .filter(({ key }) => key === 'VERSION')
          .map(({ id, value }) => ({ id, version: value })),
      tamper: async (value) => sim.control.edit('vercel.set', { key: 'VERSION', value }),
    };
  },
};
