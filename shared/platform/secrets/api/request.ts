import { setTimeout as delay } from 'node:timers/promises';
import type { z } from 'zod';
import { LookupFailed, parseJson } from './session.ts';

const maxBytes = 4 * 1024 * 1024;
const retryDelaysMs = [200, 1000];

/** Retries rate limits, server errors and lost responses. Never follows a redirect, which would forward the token. @throws LookupFailed */
export async function requestJson<T>(url: string, schema: z.ZodType<T>, request: RequestInit): Promise<T> {
  let response = await send(url, request);
  for (const wait of retryDelaysMs) {
    if (request.signal?.aborted || (response && response.status !== 429 && response.status < 500)) break;
    await delay(wait);
    response = await send(url, request);
  }
  if (!response) throw new LookupFailed(request.signal?.aborted ? 'the request timed out' : 'the request failed: check the server address and its certificate');
  if (response.status !== 200) throw new LookupFailed(`${describeStatus(response.status)} (HTTP ${response.status})`);
  const body = parseJson(response.text, schema);
  if (body === undefined) throw new LookupFailed('the response has an unexpected format');
  return body;
}

async function send(url: string, request: RequestInit): Promise<{ status: number; text: string } | undefined> {
  try {
    const response = await fetch(url, { ...request, redirect: 'manual' });
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of response.body ?? []) {
      size += chunk.length;
      if (size > maxBytes) throw new LookupFailed('the response is larger than 4 MiB');
      chunks.push(chunk);
    }
    return { status: response.status, text: Buffer.concat(chunks).toString('utf8') };
  } catch (error) {
    if (error instanceof LookupFailed) throw error;
    return undefined;
  }
}

function describeStatus(status: number): string {
  if (status === 401 || status === 403) return 'access denied: check that the credential is valid and may read this secret';
  if (status === 404) return 'the secret does not exist';
  if (status === 429 || status >= 500) return 'the server is unavailable: try again later';
  return status >= 300 && status < 400
    ? 'the server redirected the request: configure its final address'
    : 'the request was rejected: check the reference and the credential';
}
