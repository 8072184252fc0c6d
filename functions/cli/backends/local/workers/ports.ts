import { registry } from '../../../../../shared/adapters/registry.ts';
import { directFetch } from '../../../../../shared/http/node-request.ts';
import { proxySettings } from '../../../../../shared/http/proxy-settings.ts';
import { databaseAddress } from '../../../../../shared/model/op/database.ts';
import { gitCodeHost } from '../../../../../shared/platform/git/code-host.ts';
import { simulatedSource } from '../../../../../shared/platform/secrets/simulated-source.ts';
import { policyPath } from '../../../../../shared/policy/policy.ts';
import type { CodeHost } from '../../../../../shared/ports/code-host.ts';
import { withoutCredentials } from '../../../../../shared/redact/credentials.ts';
import { createRedactor } from '../../../../../shared/redact/redactor.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import type { Keys } from '../../../../../shared/secrets/key-ring.ts';
import { readHistory } from '../../../../runtime/read-history.ts';
import { createOpBinder } from '../../../../runtime/settings.ts';
import { fetchCommit, fetchNewCommits } from '../../../checkout/fetch-missing.ts';
import { ciFacts, hostRepositoryId, inCi } from '../../../checkout/git/ci-variables.ts';
import { localGit } from '../../../checkout/git/local-git.ts';
import { policyInWorkingTree } from '../../../checkout/project/listed-plans.ts';
import { registerStateSecrets, withoutStateVariables } from '../../../checkout/state-variables.ts';
import { withCommitChecks } from '../../../ci/commit-checks.ts';
import { jobUser } from '../../../ci/job-user.ts';
import type { Context, Reporter } from '../../../model/context.ts';
import { createLocalLog, type LocalStore } from '../state/store.ts';
import { memoryIn } from './job-memory.ts';
import { loadKeys, openSecretsFile } from './key-file.ts';
import { localNetwork, localReceivers } from './network.ts';
import { localRoles, simulatedRoles } from './roles.ts';
import { runnerHost } from './runner-host.ts';
import { localChat, localSecretSource } from './secrets.ts';
import { localStateMachine } from './state-machine.ts';
import { localToolRunner, type PostgresPlace } from './tool-runner.ts';

export interface PortOptions {
  /** The state folder. */
  readonly folder: string;
  readonly gitFolder: string;
  readonly sim: boolean;
  /** From `--memory`, in bytes. */
  readonly memory?: number | undefined;
  /** From `--wait`. */
  readonly wait?: boolean | undefined;
  /** Set if the state is in PostgreSQL. */
  readonly postgres?: PostgresPlace & { readonly keys: Keys };
  /** Set if the store is the review role's copy of the state at `url`, in the SQLite `file`. */
  readonly review?: { readonly url: string; readonly file: string; readonly keys: Keys };
}

interface JobPorts {
  /** Creates the ports of one job, which has its own redactor. */
  create(): Ports;
  close(): Promise<void>;
}

/** The composition root of local runs. It loads no AWS SDK. */
export async function openJobPorts(
  store: LocalStore,
  { folder, gitFolder, sim, postgres, review, memory, wait }: PortOptions,
  context: Context,
): Promise<JobPorts> {
  const database = postgres ?? review;
  const keys = database?.keys ?? (await loadKeys(folder, store.table));
  // mutation-point: runner.state-variables
  const variables = withoutStateVariables(context.environment);
  const vault = openSecretsFile(folder);
  const awsAccess = { vault, variables: context.environment };
  const cloud = sim ? await startSimulation(folder) : undefined;
  const environment: Context['environment'] = {
    ...variables,
    SECRETS_SOURCE: undefined,
    ...cloud?.variables,
  };
  const harmless = withoutCredentials(environment);
  const credentials = Object.fromEntries(
    Object.entries({ ...context.environment, ...environment }).filter(([name]) => !Object.hasOwn(harmless, name)),
  );
  const tools = localToolRunner(
    folder,
    { ...store, postgres, file: review?.file, memory: memory ?? memoryIn(context.environment) },
    context,
  );
  const machine = localStateMachine(store.queues, context.log, () => store.clock.now());
  const direct = directFetch();
  const checkout = database
    ? runnerHost(gitFolder, context)
    : gitCodeHost(gitFolder, { isCiJob: inCi(context.environment), builds: ciFacts(context.environment) });
  const fetching = withFetchedCommits(withCommitChecks(checkout, context), gitFolder, context.reporter);
  const codeHost = inCi(context.environment) ? withRefresh(fetching, gitFolder, context.reporter) : fetching;
  const transport = { proxies: proxySettings(environment) };
  const network = localNetwork({ ...store, codeHost }, transport);
  const shared: Omit<Ports, 'redactor' | 'bindOp' | 'secrets'> = {
    ...store,
    registry,
    keys,
    tools,
    machine,
    readHistory,
    fetchFor: network.fetchFor,
    // mutation-point: sim.working-policy
    codeHost: sim ? simulatedCodeHost(codeHost, gitFolder) : codeHost,
    roles: sim ? simulatedRoles : localRoles(context.environment),
    bus: { publish: async () => undefined },
    ...(review && { keyless: true }),
    stateDatabase: database && databaseAddress(database.url),
    hostRepository: database && hostRepositoryId(context.environment, (await localGit(gitFolder))?.remote),
    // Scheduled scans and clean-ups belong to an installation.
    serves: () => false,
    // A plan reads the user's variables, not the simulator's, although it may use the same names.
    variable: (name) => variables[name],
    workingPolicy: () => policyInWorkingTree(gitFolder),
    jobUrl: jobUser(context.environment).ci?.job,
    ...(inCi(context.environment) && !wait && { resumesInOtherJob: true }),
    ...(sim ? { simulated: true } : { receivers: localReceivers({ codeHost }, transport) }),
  };
  return {
    create() {
      const redactor = createRedactor();
      redactor.registerEnvironment(credentials);
      registerStateSecrets({ environment: credentials, redactor });
      const job = { ...shared, redactor, log: createLocalLog(context, redactor) };
      return {
        ...job,
        ...localChat(vault, environment, job),
        bindOp: createOpBinder(environment, { ...job, roles: sim ? simulatedRoles : localRoles(variables) }, direct),
        secrets: sim ? simulatedSource : localSecretSource(awsAccess, environment, job),
        ...(!sim && {
          secretsFor: (run) => localSecretSource(awsAccess, environment, job, (url) => network.listedHost(run, url)),
        }),
      };
    },
    async close() {
      await tools.close();
      await machine.close();
      await cloud?.stop();
    },
  };
}

/** `--sim` works on any branch, and with a first policy, such as that of `init`, before it is merged. */
const simulatedCodeHost = (codeHost: CodeHost, gitFolder: string): CodeHost => ({
  ...codeHost,
  isUnpushed: async () => false,
  file: async (repository, path, commit) =>
    (await codeHost.file(repository, path, commit)) ??
    (path === policyPath ? policyInWorkingTree(gitFolder) : undefined),
});

async function startSimulation(folder: string): Promise<{ variables: Record<string, string>; stop(): Promise<void> }> {
  const { fakeVariables, startFakeCloud } = await import('./fake-cloud.ts');
  const cloud = await startFakeCloud(folder);
  return { variables: fakeVariables(cloud), stop: () => cloud.stop() };
}

/** A removal needs the commit that was applied, which a new clone, a force push or `git gc` may have left out. */
function withFetchedCommits(host: CodeHost, folder: string, { note }: Reporter): CodeHost {
  // A fetch can outlast the step that started it, whose next attempt then waits for the same one.
  const fetches = new Map<string, Promise<void>>();
  return {
    ...host,
    async archive(repository, commit, ...rest) {
      const fetched = fetches.get(commit) ?? fetchCommit(folder, commit, note);
      fetches.set(commit, fetched);
      await fetched;
      return host.archive(repository, commit, ...rest);
    },
  };
}

/** A job can plan or wait for a long time, while its default branch gets a revert or a new rule. */
function withRefresh(host: CodeHost, folder: string, { note }: Reporter): CodeHost {
  let pending: Promise<void> | undefined;
  async function fetchBranch(branch: string): Promise<void> {
    const failure = await fetchNewCommits(folder, branch);
    // A remote that does not answer would delay every attempt of the step, so a failed fetch is not repeated.
    if (failure === undefined) pending = undefined;
    else note(`Could not fetch ${branch} from origin before writing, so its newest commits are unknown: ${failure}`);
  }
  return {
    ...host,
    refresh({ defaultBranch }) {
      pending ??= fetchBranch(defaultBranch);
      return pending;
    },
  };
}
