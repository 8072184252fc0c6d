import { join } from 'node:path';
import { apiUrls } from '../../../../infra/simulator/api-urls.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import type { Row } from '../row.ts';
import { appFile } from './app-file.ts';

const deploy = `printf %s "$VERSION" > "$APPS/shop"
echo id=shop >> "$LOCKKEEPER_OUTPUT"
`;

/** As the guide asks, it succeeds when there is nothing to remove. */
const remove = '[ -z "$LOCKKEEPER_OUTPUT_ID" ] || rm -f "$APPS/$LOCKKEEPER_OUTPUT_ID"\n';

/** A command that installs the app in a database, which scopes can share. A file stands for the app's table. */
export const command: Row = {
  name: 'command',
  needs: 'nothing',
  failure: 'COMMAND_FAILED',
  stories: {
    revert: 'plays',
    repair: { command: ['recreate', 'app'] },
    rollback: { needs: 'on_rollback' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'shares' },
    regress: 'plays',
    squash: { needsCommit: false },
  },
  async open({ outside, afterTest }) {
    const sim = await startSim();
    afterTest(() => sim.stop());
    return {
      ...appFile(join(outside, 'shop')),
      policy: { commands: {} },
      variables: { ...apiUrls(sim.urls), NEON_API_KEY: 'made-up-neon-key' },
      declare: ({ version, fails }) => ({
        providers: { neon: { project: 'calm-river-12345678' } },
        needs: [{ id: 'db', adapter: 'neon', op: 'branch', name: 'shop' }],
        line: {
          adapter: 'command',
          op: 'run',
          path: 'app',
          run: 'sh deploy.sh',
          destroy: 'sh remove.sh',
          when_changed: ['.'],
          outputs: ['id'],
          env: { APPS: outside, VERSION: version, DATABASE_URL: { from: 'db.direct_connection_string' } },
        },
        files: { 'app/deploy.sh': fails ? `${deploy}exit 1\n` : deploy, 'app/remove.sh': remove },
      }),
    };
  },
};
