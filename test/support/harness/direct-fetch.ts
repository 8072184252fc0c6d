/** A `fetch` that reaches the provider simulator without a socket. HTTP takes about a quarter of a scenario's time. */
import { setImmediate } from 'node:timers/promises';
import type { Sim } from '../../../infra/simulator/sim.ts';
import { directResponse } from '../ports/direct-response.ts';

const redirects = [301, 302, 307];

/** While a fault rule is set it uses the real `fetch`, so that a dropped connection fails as it really does. */
export function directFetch(sim: Sim): typeof fetch {
  async function send(input: string | URL, init: RequestInit = {}): Promise<unknown> {
    const { method = 'GET', body, redirect, signal } = init;
    signal?.throwIfAborted();
    const url = new URL(input);
    // `Headers` refuses what could not be sent.
    const headers = Object.fromEntries(new Headers(init.headers));
    // As on a socket, the client's other work goes first.
    await setImmediate();
    const answer = await sim.answer({ method, url, headers, text: String(body ?? '') });
    if (!answer) return fetch(input, init);
    const { status, headers: given, content } = answer;
    if (redirects.includes(status) && redirect !== 'manual') return send(new URL(given['location'] ?? '', url), init);
    return directResponse(url, status, given, content);
  }
  return send as typeof fetch;
}
