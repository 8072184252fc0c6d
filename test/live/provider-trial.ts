/** The op contract against a provider's account. Faults are injected on our side of the connection, so the provider needs no test hooks. */

import { context, type OpTrial, resolve, type TrialWorld } from '../../infra/adapter-testing/contract/op-contract.ts';
import { opBinder } from '../../shared/adapters/bind.ts';
import { registry } from '../../shared/adapters/registry.ts';
import { meaningOf } from '../../shared/adapters/servers/profiles.ts';
import { isBusy } from '../../shared/http/classify.ts';
import type { Params } from '../../shared/model/config/plan.ts';
import type { Op } from '../../shared/model/op/op.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { awsAccess, grantIn } from '../contract/aws-access.ts';
import { patience, uniqueName } from '../contract/aws-target.ts';
import { contractOf } from '../contract/provider-contracts.ts';
import type { ProviderAccount } from './accounts.ts';
import { secrets } from './variables.ts';

export function liveTrials(account: ProviderAccount): OpTrial[] {
  return Object.entries(contractOf(account.adapter)?.live.lines ?? {}).map(([name, paramsFor]) => {
    const op = registry.find(account.adapter, name) as Op;
    const params = paramsFor(uniqueName());
    return {
      op,
      params,
      secrets,
      credential: account.credential,
      destroy: 'removes',
      secondCreate: 'refused',
      world: async () => connect(op, params, account),
    };
  });
}

export function connect(op: Op, params: Params, { credential, others, provider, url }: ProviderAccount): TrialWorld {
  const requests: string[] = [];
  let fault: 'lost' | 'nonsense' | undefined;

  const send: typeof fetch = async (input, init) => {
    // AWS reads with a POST.
    const method = /\.(Get|Describe)/.test(new Headers(init?.headers).get('x-amz-target') ?? '') ? 'GET' : init?.method;
    requests.push(`${method} ${new URL(String(input)).pathname}`);
    const response = await fetchWhenFree(input, init);
    const planned = fault;
    if (planned === undefined || method === 'GET' || !response.ok) return response;
    fault = undefined;
    await response.arrayBuffer();
    if (planned === 'lost') throw new TypeError('fetch failed', { cause: { code: 'ECONNRESET' } });
    return new Response('<html>Not an API response</html>');
  };
  const bind = opBinder({
    baseUrls: op.baseUrl ? { [op.baseUrl.variable]: url, AWS_ENDPOINT_URL: url } : {},
    redact: (text) => text.replaceAll(credential, '(secret)'),
    clock: systemClock,
    timeoutMs: patience.timeout,
    fetch: send,
    aws: awsAccess(credential, ...Object.values(others ?? {})),
  });
  const credentials = Object.fromEntries(
    op.credentials.map(({ variable }) => [variable, others?.[variable] ?? credential]),
  );
  const roles = grantIn(provider['account']);
  const call = bind(op, { line: 'live', credentials, roles, provider, context, guard: { beforeWrite: () => {} } });
  const writes = (): number => requests.filter((request) => !request.startsWith('GET ')).length;

  return {
    call,
    writes,
    asked: () => requests,
    loseNextAnswer() {
      fault = 'lost';
    },
    answerNonsense() {
      fault = 'nonsense';
    },
    settle: () => {},
    wait: (seconds) => systemClock.sleep(seconds * 1000),
    // Reading by the unique name finds a resource whose create response was lost, and never another run's resources.
    async stop() {
      fault = undefined;
      if (writes() === 0) return;
      const identified = { ...call, identity: await op.identity(call) };
      const { resources } = await op.read(resolve(op.defaults(params, context), secrets), identified);
      for (const resource of resources) await op.destroy(resource, identified);
    },
  };
}

/** Waits out a busy provider and Neon's operations, until the request's own deadline. In a release the engine requeues the line instead. */
const fetchWhenFree: typeof fetch = async (input, init) => {
  for (;;) {
    const response = await fetch(input, init);
    const text = await response.clone().text();
    const running = String(input).includes('/operations') && /"status":\s*"(scheduling|running)"/.test(text);
    if (!running && !isBusy(response.status, meaningOf(response.status, text))) return response;
    await response.arrayBuffer();
    await systemClock.sleep(1000 * Math.min(60, Number(response.headers.get('retry-after')) || 1));
  }
};
