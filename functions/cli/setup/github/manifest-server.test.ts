import { get } from 'node:http';
import { expect, it, vi } from 'vitest';
import { testSession } from '../session/session.fixture.ts';
import { runManifestFlow } from './manifest-server.ts';

const site = 'https://github.example.test';
const flow = { site, owner: 'acme', name: 'app', webhookUrl: site, homepage: site, public: false };

it('accepts one callback, and none through another host name [SEC-211]', async () => {
  const [link, exchanging, app] = [
    Promise.withResolvers<string>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<{ installUrl: string }>(),
  ];
  const exchange = vi.fn(() => {
    exchanging.resolve();
    return app.promise;
  });
  const running = runManifestFlow(testSession({}, { open: (_purpose, url) => link.resolve(url) }), flow, exchange);
  const url = new URL(await link.promise);
  const callBack = (code: string, host = url.host): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      get(`${url.origin}/callback${url.search}&code=${code}`, { headers: { host } }, (response) =>
        resolve(response.resume().statusCode),
      ).on('error', reject);
    });

  expect(await callBack('rebound', `other.example.test:${url.port}`)).toBe(403);
  const first = callBack('first');
  await exchanging.promise;
  expect(await callBack('second')).toBe(409);
  app.resolve({ installUrl: site });
  await running;
  expect(await first).toBe(303);
  expect(exchange.mock.calls).toEqual([['first']]);
});
