import { createRequire } from 'node:module';
import { expect, it, onTestFinished } from 'vitest';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import { route } from '../../../infra/simulator/kit/router.ts';
import { netlifyRoutes } from '../../../infra/simulator/netlify/routes.ts';
import { demoSite } from '../../../infra/simulator/netlify/state.ts';
import type { Description, Operation, Parameter, Schema } from '../../../infra/simulator/published/conform.fixture.ts';
import { startSim } from '../../../infra/simulator/sim.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { opBinder } from '../../../shared/adapters/bind.ts';
import { netlifyEnv as op } from '../../../shared/adapters/netlify/env.ts';
import { manualClock } from '../../support/ports/manual-clock.ts';
import { openapiValidator } from './openapi.ts';

interface SwaggerOperation {
  readonly parameters?: (Parameter & Pick<Schema, 'type'>)[];
  readonly responses: Record<string, { readonly schema?: Schema }>;
}
type SwaggerPath = Pick<SwaggerOperation, 'parameters'> & { readonly get: SwaggerOperation };

/** Converts Netlify's Swagger 2 description, whose references are already inlined, to OpenAPI 3. */
function description(): Description {
  const { paths } = createRequire(import.meta.url)('@netlify/open-api') as { paths: Record<string, SwaggerPath> };
  const mapValues = <A, B>(map: Record<string, A>, convert: (value: A) => B) =>
    Object.fromEntries(Object.entries(map).map(([key, value]) => [key, convert(value)]));
  const json = ({ schema }: { readonly schema?: Schema }) =>
    schema ? { content: { 'application/json': { schema } } } : {};
  const operations = ({ parameters: shared = [], ...methods }: SwaggerPath) =>
    mapValues(methods, ({ parameters = [], responses }): Operation => {
      const body = parameters.find((one) => one.in === 'body');
      const typed = [...shared, ...parameters].map((one) => ({ ...one, schema: { type: one.type ?? 'string' } }));
      return { parameters: typed, responses: mapValues(responses, json), ...(body && { requestBody: json(body) }) };
    });
  return { paths: mapValues(paths, operations), components: {} };
}

async function connect() {
  const exchanges: Exchange[] = [];
  const clock = manualClock(Date.UTC(2026, 1, 2));
  const sim = await startSim({ now: clock.now, watch: (exchange) => void exchanges.push(exchange) });
  onTestFinished(() => sim.stop());
  const bind = opBinder({ baseUrls: apiUrls(sim.urls), redact: (text) => text, clock });
  const bound = bind(op, {
    line: 'env',
    credentials: { NETLIFY_AUTH_TOKEN: 'token' },
    provider: demoSite,
    context,
    guard: { beforeWrite: () => {} },
  });
  return { sim, clock, exchanges, call: { ...bound, identity: await op.identity(bound) } };
}

it("every request and response matches Netlify's OpenAPI description", async () => {
  const { sim, exchanges, call } = await connect();
  sim.control.edit('netlify.set', { key: 'OLD', context: 'production', value: 'theirs' });
  sim.control.edit('netlify.set', { key: 'HIDE', branch: context.branch, value: 'readable' });
  sim.control.edit('netlify.push', { sha: context.sha, branch: context.branch, review: 7 });
  const params = resolve(
    op.defaults({ values: { NEW: 1, OLD: 2, HIDE: 3, SECRET: 4 }, sensitive: ['HIDE', 'SECRET'] }, context),
  );
  const reading = await op.read(params, call);
  await op.apply(params, reading, op.diff(params, reading, context), call);
  const { resources } = await op.read(params, call);
  await op.redeploy?.run(resources, 'branch', call, { cancel_early_build: true });
  for (const resource of resources) await op.destroy(resource, call);

  const validator = openapiValidator(description());
  const violations = exchanges.flatMap(({ request, answer }) =>
    [validator.request(request), answer && validator.answer(request, answer)].flat(),
  );
  // Swagger 2 cannot express null.
  expect(violations).toEqual(['$[0].error_message: string expected, null found']);
  expect(
    new Set(exchanges.map(({ request }) => route(netlifyRoutes, request.method, request.path)?.handler)).size,
  ).toBe(Object.keys(netlifyRoutes).length);
});

it('a fourth build in a minute waits until the rate limit resets', async () => {
  const { sim, clock, call } = await connect();
  sim.control.edit('netlify.push', { sha: context.sha, branch: 'main' });
  const rebuild = () => {
    sim.control.edit('netlify.set', { key: 'A', context: 'production', value: 'a' });
    return op.redeploy?.run([{ key: 'env:production:*:A' }], 'production', call);
  };
  for (const _ of [1, 2, 3]) await rebuild();
  await expect(rebuild()).rejects.toMatchObject({
    problem: { code: 'PROVIDER_AGAIN', details: { at: clock.now() + 60_000 } },
  });
  clock.advance(60_000);
  expect(await rebuild()).toBe(true);
});
