import { join } from 'node:path';
import { bundleUi } from '../../infra/bundle-ui.ts';
import { demo } from '../../infra/simulator/seed.ts';
import { policyFrom } from '../../shared/policy/read/read.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import { anyCheckout, sendCommand, waitForRunId } from '../cli/backends/remote/command.ts';
import { decideThroughApi } from '../cli/backends/remote/decisions.ts';
import { findRepository } from '../cli/backends/remote/installation.ts';
import { recordOrFindDecision } from '../cli/commands/approval/decide.ts';
import { startUiServer, type UiServer } from '../cli/ui/server.ts';
import { loadRunReport } from '../queries/run-report.ts';
import { createRoutes } from '../web-app/routes.ts';
import { installationFor } from './actions/approvals.ts';
import { fileOnMain } from './actions/production.ts';
import { type DemoContext, untilIdle } from './context/context.ts';

/** Serves the web console for the demo's emulator, signed in as robin. */
export async function openConsole(context: DemoContext): Promise<UiServer> {
  const installation = installationFor(context, 'robin');
  const { store, name } = installation;
  const repository = await findRepository(store, { owner: demo.owner, name: demo.repository });
  const routes = createRoutes({
    read: (use) => use({ store, repository }),
    async decide(verdict, digest) {
      const { run } = await recordOrFindDecision(
        store,
        repository.id,
        digest,
        { verdict, person: { name: 'robin', through: 'aws' } },
        context.log.note,
        decideThroughApi(installation),
      );
      await untilIdle(context);
      return loadRunReport(store, await findRun(store, repository.id, run.id));
    },
    async rollBack({ id: of, plan, environment }) {
      const request = { ...anyCheckout, owner: demo.owner, name: demo.repository, environment };
      const command = await sendCommand(installation, {
        ...request,
        intent: 'rollback',
        rollback: { plan: plan.name, of },
      });
      const polling = {
        progress: { show: () => undefined, clear: () => undefined },
        signal: new AbortController().signal,
      };
      const run = await waitForRunId(store, command, polling);
      await untilIdle(context);
      return loadRunReport(store, await findRun(store, repository.id, run));
    },
    policy: async () => policyFrom(fileOnMain(context, 'lockkeeper.yaml')),
    flags: { installation: name, sim: false, local: false, stateDir: '.lockkeeper' },
  });
  const assets = join(context.folder, 'ui');
  await bundleUi(assets);
  return startUiServer({ routes, assets, redactor: createRedactor() });
}
