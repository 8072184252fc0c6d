import { join } from 'node:path';
import { bundleUi } from '../../infra/bundle-ui.ts';
import { demo } from '../../infra/simulator/seed.ts';
import { definedFields } from '../../shared/json/defined-fields.ts';
import type { Policy } from '../../shared/model/config/policy.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { gitCodeHost } from '../../shared/platform/git/code-host.ts';
import { policyFrom } from '../../shared/policy/read/read.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import {
  anyCheckout,
  type CommandRequest,
  sendCommand,
  waitForHoldAnswer,
  waitForRunId,
} from '../cli/backends/remote/command.ts';
import { decideThroughApi } from '../cli/backends/remote/decisions.ts';
import { findRepository } from '../cli/backends/remote/installation.ts';
import { recordOrFindDecision } from '../cli/commands/approval/decide.ts';
import { unknownAccounts } from '../cli/ui/console-user.ts';
import { startUiServer, type UiServer } from '../cli/ui/server.ts';
import { loadRunReport } from '../queries/run-report.ts';
import type { ButtonRequest } from '../web-app/buttons/user.ts';
import { createRoutes } from '../web-app/routes.ts';
import { installationFor, sessionOf } from './actions/approvals.ts';
import { fileOnMain } from './actions/production.ts';
import { type DemoContext, untilIdle } from './context/context.ts';

const patience = { progress: { show: () => undefined, clear: () => undefined }, signal: new AbortController().signal };

/** Serves the web console for the demo's emulator, signed in as robin. */
export async function openConsole(context: DemoContext): Promise<UiServer> {
  const installation = installationFor(context, 'robin');
  const { store, name } = installation;
  const repository = await findRepository(store, { owner: demo.owner, name: demo.repository });
  const redactor = createRedactor();
  const policy = async (): Promise<Policy> => policyFrom(fileOnMain(context, 'lockkeeper.yaml'));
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
    async press(button) {
      const request = await requestOf(button, (id) => findRun(store, repository.id, id));
      const checkout = { ...anyCheckout, owner: demo.owner, name: demo.repository };
      const command = await sendCommand(installation, { ...checkout, ...request });
      if (request.hold) return (await waitForHoldAnswer(store, command, patience)).texts.join(' ');
      const started = await waitForRunId(store, command, patience);
      await untilIdle(context);
      return loadRunReport(store, await findRun(store, repository.id, started));
    },
    user: async () => ({
      person: { name: 'robin', through: 'aws', principal: sessionOf('robin') },
      codeHost: { ...gitCodeHost(context.folder), ...unknownAccounts },
      redactor,
      policy,
    }),
    policy,
    flags: { installation: name, sim: false, local: false, stateDir: '.lockkeeper' },
  });
  const assets = join(context.folder, 'ui');
  await bundleUi(assets);
  return startUiServer({ routes, assets, redactor });
}

type Request = Partial<CommandRequest> & Pick<CommandRequest, 'intent' | 'environment'>;

/** The demo has no checkout, so it sends what each command would send from one. */
async function requestOf(button: ButtonRequest, runOf: (id: string) => Promise<Run>): Promise<Request> {
  if (!('run' in button)) {
    const { verb: intent, environment } = button;
    if (intent !== 'rollback') return { intent, environment, hold: intent === 'hold' ? { reason: button.reason } : {} };
    return { intent, environment, rollback: definedFields({ plan: button.plan, of: button.of, to: button.to }) };
  }
  const { id: again, plan, environment, branch, commit, pullRequest } = await runOf(button.run);
  const source = { path: plan.path, environment, branch, commit };
  switch (button.verb) {
    case 'retry':
    case 'cancel':
      return { ...source, intent: button.verb, again };
    case 'hotfix':
      return { ...source, intent: 'hotfix', again, hotfix: { reason: button.reason } };
    case 'confirm':
      return {
        ...source,
        ...definedFields({ pullRequest }),
        intent: 'apply',
        lineCommand: { verb: 'confirm', line: button.line },
      };
    case 'repair':
      return {
        ...source,
        commit: button.commit,
        intent: 'apply',
        lineCommand: { verb: 'reconcile', line: button.line },
      };
  }
}
