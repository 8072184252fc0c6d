import type { SimResponse } from '../kit/message.ts';
import type { Nonsense } from './rule.ts';

/** Turns a response into a 200 with an unusable body, as a faulty proxy might. */
export function corruptResponse(answer: SimResponse, kind: Nonsense): SimResponse {
  const text = answer.raw?.toString('latin1') ?? JSON.stringify(answer.body ?? {});
  switch (kind) {
    case 'html':
      return { status: 200, raw: '<!doctype html><title>Just a moment…</title>', type: 'text/html; charset=utf-8' };
    case 'truncated':
      return { status: 200, raw: text.slice(0, Math.floor(text.length / 2)) };
    case 'empty':
      return { status: 200, raw: '' };
    case 'shape':
      return { status: 200, body: { unexpected: [1, { two: null }] } };
    case 'null':
      return { status: 200, body: null };
  }
}
