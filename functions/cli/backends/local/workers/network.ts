/** Gives local and CI runs the private hosts of the default branch's policy. An installation has no such port. */

import { isPermanent } from '../../../../../shared/errors/details.ts';
import { codedError, LockkeeperError, problemOf, withAdvice } from '../../../../../shared/errors/error.ts';
import { PrivateAddressError } from '../../../../../shared/http/address-refusals.ts';
import type { Transport } from '../../../../../shared/http/checked-fetch.ts';
import type { Fetch } from '../../../../../shared/http/exchange.ts';
import { privateFetch } from '../../../../../shared/http/private-fetch.ts';
import { publicFetch } from '../../../../../shared/http/public-fetch.ts';
import type { Policy } from '../../../../../shared/model/config/policy.ts';
import type { PrivateHost } from '../../../../../shared/model/config/private-host.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { withheldHosts } from '../../../../../shared/policy/authorize/merged-plan.ts';
import { entryHint, privateHostAt, privateHostsKey } from '../../../../../shared/policy/authorize/private-hosts.ts';
import { readCaFile } from '../../../../../shared/policy/ca-file.ts';
import { environmentPolicy } from '../../../../../shared/policy/policy.ts';
import type { Repository } from '../../../../../shared/ports/code-host.ts';
import type { Ports, ReceiverNetwork } from '../../../../../shared/runtime/ports.ts';
import { loadPolicy } from '../../../../../shared/store/repositories/load-policy.ts';
import { quoted } from '../../../../../shared/text/quoted.ts';

type NetworkPorts = Pick<Ports, 'codeHost' | 'objects' | 'timing'>;

export interface LocalNetwork {
  /** For the URLs in a run's plan or ledger: its private hosts, and public addresses. */
  fetchFor(run: Run): Fetch;
  /**
   * The `fetch` of the private host at a URL, or undefined if the run's environment does not list it.
   * @throws LockkeeperError POLICY_DENIED if the run is unmerged, POLICY_INVALID for a bad `ca_file`.
   */
  listedHost(run: Run, url: URL): Promise<Fetch | undefined>;
}

export function localNetwork(ports: NetworkPorts, transport: Transport): LocalNetwork {
  const fetchPublic = publicFetch(transport.resolve, undefined, transport.proxies, transport.direct);
  const [policies, hosts] = [recent<Policy>(), recent<Fetch>()];
  // Runs share no private connection, and a run that has waited, as for approval, reads the policy again.
  // mutation-point: private-hosts.own-connections
  const keyOf = ({ id, round, phase }: Run): string => `${id} ${round} ${phase}`;
  const policyFor = (run: Run): Promise<Policy> => policies(keyOf(run), () => loadPolicy(ports, run.repository));

  async function listedHost(run: Run, url: URL): Promise<Fetch | undefined> {
    const policy = await policyFor(run).catch(withoutPolicy);
    const entry = policy && privateHostAt(environmentPolicy(policy, run.environment), url);
    return entry && hosts(`${keyOf(run)} ${entry.host}`, () => openHost(ports, transport, policy, run, entry));
  }

  const fetchFor =
    (run: Run): Fetch =>
    async (input, init) => {
      const url = new URL(input);
      const send = (await listedHost(run, url)) ?? fetchPublic;
      return send(url, init).catch(async (error: unknown) => {
        if (!(error instanceof PrivateAddressError)) throw error;
        const hint = await policyFor(run).then(
          () => entryHint(run.environment, url, error.addresses),
          (cause: unknown) => `Private hosts need a readable policy. Fix this first: ${problemOf(cause).message}`,
        );
        throw new LockkeeperError(withAdvice(error.problem, hint));
      });
    };
  return { fetchFor, listedHost };
}

/** A removal at a public address works without a usable policy. A passing failure must not lift an entry's limits. */
function withoutPolicy(error: unknown): undefined {
  const problem = problemOf(error);
  if (problem.code !== 'POLICY_INVALID' && !isPermanent(problem)) throw error;
}

async function openHost(
  ports: NetworkPorts,
  transport: Transport,
  policy: Policy,
  run: Run,
  entry: PrivateHost,
): Promise<Fetch> {
  const withheld = await withheldHosts(ports, policy, run);
  if (withheld)
    throw codedError('POLICY_DENIED', `The private host ${quoted(entry.host)} ${withheld.why}.`, ...withheld.advice);
  return fetchOfHost(ports, transport, run.repository, run.environment, entry);
}

/** A receiver is named by the default branch's policy, so no run's plan has a say in whether it may be reached. */
export const localReceivers = (ports: Pick<Ports, 'codeHost'>, transport: Transport): ReceiverNetwork => ({
  fetch: publicFetch(transport.resolve, undefined, transport.proxies, transport.direct),
  privateHost: (...place) => fetchOfHost(ports, transport, ...place),
});

async function fetchOfHost(
  ports: Pick<Ports, 'codeHost'>,
  transport: Transport,
  repository: Repository,
  environment: string,
  { addresses, caFile }: PrivateHost,
): Promise<Fetch> {
  const ca = caFile === undefined ? undefined : await loadAuthorities(ports, repository, caFile);
  return privateFetch({ addresses, ca, listedIn: privateHostsKey(environment) }, transport);
}

async function loadAuthorities(
  { codeHost }: Pick<Ports, 'codeHost'>,
  repository: Repository,
  path: string,
): Promise<string> {
  const tip = await codeHost.defaultTip(repository);
  const read = readCaFile(tip === undefined ? undefined : await codeHost.file(repository, path, tip));
  if ('pem' in read) return read.pem;
  throw codedError(
    'POLICY_INVALID',
    `The \`ca_file\` ${quoted(path)} on ${repository.defaultBranch} ${read.mistake}.`,
    'Commit the authority’s certificate there in PEM form, and check that .gitignore does not exclude it.',
  );
}

const maxRemembered = 64;

/** Remembers the latest results by key. Errors are not remembered. */
function recent<T>(): (key: string, load: () => Promise<T>) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (key, load) => {
    const result = results.get(key) ?? load();
    results.set(key, result);
    result.catch(() => results.delete(key));
    if (results.size > maxRemembered) results.delete(results.keys().next().value as string);
    return result;
  };
}
