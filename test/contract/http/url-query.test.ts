import { expect, test } from 'vitest';
import { connect } from './harness.ts';

const line = (url: string): object => ({
  find: { path: '/hooks', match: { url } },
  create: { path: '/hooks' },
  update: { path: '/hooks/{id}' },
  delete: { path: '/hooks/{id}' },
  url_query: { token: 'new value&' },
  outputs: { address: 'url' },
});

test.each([
  ['https://a.example/x', 'https://a.example/x?token=rotated-away', 'https://a.example/x?token=new%20value%26'],
  [
    'https://a.example/x?b=%7e#top',
    'https://a.example/x?token=rotated-away&b=%7e#top',
    'https://a.example/x?b=%7e&token=new%20value%26#top',
  ],
])('%s is found and updated without its former secret being kept [SEC-241]', async (url, before, after) => {
  let stored = { id: 'h1', url: before };
  const hook = connect(async (request) => {
    if (request.method === 'GET') return Response.json([stored]);
    stored = { id: 'h1', ...((await request.json()) as { url: string }) };
    return Response.json(stored);
  }, line(url));

  const { resources, outputs } = await hook.read();
  await hook.apply();

  expect(JSON.stringify([resources, outputs])).not.toContain('rotated-away');
  expect(stored).toEqual({ id: 'h1', url: after });
});
