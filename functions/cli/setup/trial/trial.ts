import { randomInt, randomUUID } from 'node:crypto';
import { browse } from '../../../../infra/simulator/browser.ts';
import { demoSeed } from '../../../../infra/simulator/registry/state.ts';
import { demo } from '../../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../../infra/simulator/sim.ts';
import { registry } from '../../../../shared/adapters/registry.ts';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { spellReport } from '../../../../shared/advice/report.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { defaultPlanPath, type Plan } from '../../../../shared/model/config/plan.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { renderTerminal } from '../../../../shared/render/terminal/terminal.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import { installationFromOutputs } from '../../backends/remote/installation.ts';
import { webhookAddress } from '../../backends/remote/webhook-address.ts';
import type { Context } from '../../model/context.ts';
import { secretsOfPlan } from '../../secrets/needed-secrets.ts';
import { runSetup } from '../run-setup.ts';
import { type SetupInput, type SetupSession, setupFailed, waitFor } from '../session/session.ts';
import { withMinistack } from './ministack.ts';

const samplePlan = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProjectName} }
changes:
  - { id: database, adapter: neon, op: branch, environments: [preview] }
  - id: variables
    adapter: vercel
    op: env
    environments: [preview]
    values:
      DATABASE_URL: { from: database.connection_string }
      STRIPE_KEY: { secret: env://STRIPE_KEY }
`;

const region = 'us-east-1';
const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };

/** `setup --sim`: runs the real steps against MiniStack and the simulator, then releases a sample pull request. */
export async function runTrial(input: SetupInput, context: Context): Promise<CommandResult> {
  const { repositories, githubUrl, githubAppId, secretFrom, slack, replaceSlack } = input;
  if (repositories || githubUrl || githubAppId || secretFrom || slack || replaceSlack)
    throw usageError('--sim uses a simulated repository, App and secrets, and no Slack.', {
      verb: 'setup',
      flags: { sim: true },
      how: 'alone',
    });
  return withMinistack(context, async (endpoint) => {
    const id = String(randomInt(1e7, 1e8));
    const plan = withTrialId(samplePlan, id);
    const sim = await startSim({ state: JSON.parse(withTrialId(JSON.stringify(demoSeed()), id)) });
    try {
      const session = trialSession(input, context, sim, endpoint);
      const result = await runSetup(session, { endpoint, region, credentials });
      if (!result.outputs || result.problem) return result;
      // Doctor's notes are left out, because their advice does not apply to an emulator.
      context.reporter.note(`All checks passed. Opening a pull request with this plan:\n\n${plan}`);
      const receipt = await releasePullRequest(session, sim, result.outputs, plan);
      if (receipt.status !== 'complete')
        throw setupFailed(`The sample run ended as ${receipt.status}. ${receipt.problem?.message ?? ''}`);
      const reader = readerOf(input, receipt);
      const install = say(anyReader, { verb: 'setup', to: 'install in your AWS account', how: 'in your repository' });
      const next = `That is the receipt of the simulated pull request.\n${install}\nIn a checkout of Lockkeeper, \`npm link\` puts that command on your path.\n`;
      return {
        exit: 0,
        document: { ...result.document, receipt: spellReport(receipt, reader) },
        text: (screen) => `${renderTerminal(receipt, { ...screen, reader })}\n${next}`,
      };
    } finally {
      await sim.stop();
    }
  });
}

/** Each trial has its own repository and projects, because a long-running MiniStack still holds the claims of earlier trials. */
const withTrialId = (text: string, id: string): string =>
  text
    .replaceAll(String(demo.repositoryId), id)
    .replaceAll(demo.neonProject, `calm-river-${id}`)
    .replaceAll(demo.vercelProject, `prj_${id}`);

function trialSession(input: SetupInput, context: Context, { urls }: Sim, endpoint: string): SetupSession {
  const needed = secretsOfPlan(readPlan(Buffer.from(samplePlan), defaultPlanPath, registry).plan as Plan);
  return {
    ...context,
    environment: {
      AWS_ENDPOINT_URL: endpoint,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    },
    input: {
      ...input,
      yes: true,
      repositories: `${demo.owner}/${demo.repository}`,
      githubUrl: urls.github,
      replaceGithubApp: true,
    },
    installation: 'Lockkeeper-Trial',
    needed,
    supplied: new Map([...needed.keys()].map((name) => [name, `simulated-${randomUUID()}`])),
    prompt: undefined,
    open(purpose, url) {
      context.reporter.note(`${purpose}: confirmed by a simulated user.`);
      browse(url).catch((error: Error) => context.reporter.note(`The simulated browser failed: ${error.message}`));
    },
    functionVariables: { NEON_API_URL: urls.neon, VERCEL_API_URL: urls.vercel },
  };
}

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
