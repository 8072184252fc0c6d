import type { Sim } from '../../../../infra/simulator/sim.ts';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import { installationFromOutputs } from '../../backends/remote/installation.ts';
import { webhookAddress } from '../../backends/remote/webhook-address.ts';
import { type SetupSession, setupFailed, waitFor } from '../session/session.ts';

const RUN_SECONDS = 240;

/** Opens a pull request on the simulated GitHub, which calls the webhook that the App registered. Returns the receipt of its preview. */
export async function releasePullRequest(
  session: Pick<SetupSession, 'installation' | 'environment' | 'signal'>,
  { control, state }: Sim,
  outputs: Readonly<Record<string, string>>,
  plan: string,
): Promise<RunReport> {
  const { hook, webhookSecret = '', repositories } = state().github;
  control.edit('github.push', { branch: 'first-release', files: { [defaultPlanPath]: plan } });
  const { number } = control.edit('github.open', { branch: 'first-release' });
  const url = webhookAddress(hook?.url ?? '', session.environment['AWS_ENDPOINT_URL']);
  const { status, body } = await control.deliver(
    url,
    control.webhook('pull_request.opened', { number }),
    webhookSecret,
  );
  if (status !== 202) throw setupFailed(`The webhook returned ${status}: ${body}`);
  const { store } = installationFromOutputs(session.installation, outputs, session.environment);
  const findRun = async () =>
    (await latestRuns(store, String(repositories[0]?.id))).find(
      ({ environment, phase }) => environment === 'preview' && ['done', 'waiting'].includes(phase),
    );
  const run = await waitFor(session, 'the run. MiniStack needs Node.js 22 or later on its PATH', RUN_SECONDS, findRun);
  return loadRunReport(store, run);
}
