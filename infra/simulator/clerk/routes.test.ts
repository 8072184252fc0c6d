import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { at, sendRequest } from '../ask.fixture.ts';
import { description, responseViolations } from '../published/conform.fixture.ts';
import { demo } from '../seed.ts';
import { type Sim, startSim } from '../sim.ts';

const published = description('clerk');
let sim: Sim;
let list: string;
beforeEach(async () => {
  sim = await startSim();
  list = `${sim.urls.clerk}/redirect_urls`;
});
afterEach(() => sim.stop());

const urlsOf = (json: unknown): string[] => (json as { url: string }[]).map((each) => each.url);

describe('Clerk’s redirect URLs', () => {
  it('match the OpenAPI spec', async () => {
    const created = await sendRequest('POST', list, { url: 'https://pr-1.example/cb' });
    const one = `${list}/${at(created.json, 'id')}`;
    const answers: [string, number, unknown][] = [['POST /redirect_urls', created.status, created.json]];
    for (const [operation, method, url] of [
      ['GET /redirect_urls', 'GET', list],
      ['GET /redirect_urls/{id}', 'GET', one],
      ['DELETE /redirect_urls/{id}', 'DELETE', one],
      ['GET /instance', 'GET', `${sim.urls.clerk}/instance`],
    ] as const) {
      const answer = await sendRequest(method, url);
      answers.push([operation, answer.status, answer.json]);
    }
    for (const [operation, status, json] of answers)
      expect([operation, responseViolations(published, operation, status, json)]).toEqual([operation, []]);
  });

  it('include a pre-existing URL', async () => {
    expect(urlsOf((await sendRequest('GET', list)).json)).toEqual([demo.clerkRedirect]);
  });

  it('return 422 for duplicates and invalid URLs', async () => {
    expect(await sendRequest('POST', list, { url: demo.clerkRedirect })).toMatchObject({
      status: 422,
      json: { errors: [{ code: 'duplicate_record' }] },
    });
    expect(await sendRequest('POST', list, { url: 'somewhere' })).toMatchObject({
      status: 422,
      json: { errors: [{ code: 'form_param_format_invalid' }] },
    });
    expect(await sendRequest('POST', list, {})).toMatchObject({
      status: 422,
      json: { errors: [{ code: 'form_param_missing' }] },
    });
  });

  it('are paginated newest first, ten by default', async () => {
    for (let index = 0; index < 11; index += 1) await sendRequest('POST', list, { url: `https://pr-${index}.example` });
    expect(urlsOf((await sendRequest('GET', `${list}?limit=2&offset=1`)).json)).toEqual([
      'https://pr-9.example',
      'https://pr-8.example',
    ]);
    expect(urlsOf((await sendRequest('GET', list)).json)).toHaveLength(10);
    sim.control.set({ clerk: { pageSize: 3 } });
    expect(urlsOf((await sendRequest('GET', `${list}?limit=100`)).json)).toHaveLength(3);
  });

  it('use an envelope if enabled and requested', async () => {
    sim.control.set({ clerk: { envelope: true } });
    expect((await sendRequest('GET', `${list}?paginated=true`)).json).toMatchObject({
      data: [{ url: demo.clerkRedirect }],
      total_count: 1,
    });
    expect(Array.isArray((await sendRequest('GET', list)).json)).toBe(true);
  });

  it('are gone after a delete: 404', async () => {
    const one = `${list}/${at((await sendRequest('POST', list, { url: 'https://x.example' })).json, 'id')}`;
    expect([(await sendRequest('DELETE', one)).status, (await sendRequest('DELETE', one)).status]).toEqual([200, 404]);
  });

  it('can be added, changed, recreated and deleted in the dashboard', async () => {
    const { id } = sim.control.edit('clerk.add', { url: 'https://a.example' });
    sim.control.edit('clerk.set', { url: 'https://a.example', to: 'https://b.example' });
    expect(at((await sendRequest('GET', `${list}/${id}`)).json, 'url')).toBe('https://b.example');
    expect(sim.control.edit('clerk.recreate', { url: 'https://b.example' }).id).not.toBe(id);
    sim.control.edit('clerk.delete', { url: 'https://b.example' });
    expect(urlsOf((await sendRequest('GET', list)).json)).toEqual([demo.clerkRedirect]);
  });
});
