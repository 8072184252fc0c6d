import { createHash } from 'node:crypto';
import type { Harness } from '../harness/harness.ts';

interface Link {
  readonly format?: unknown;
  readonly run?: unknown;
  readonly ledger?: unknown;
  readonly fence?: unknown;
  readonly previous?: unknown;
}

/** I6: every receipt parses, each names the digest of the one it replaces, and fences do not go back. */
export function brokenReceipts({ harness: { bucket } }: { readonly harness: Harness }): string[] {
  const receipts = bucket.keys().filter((key) => key.startsWith('receipts/') && !/\/(ended|gate-events)\//.test(key));
  const unread = receipts.flatMap((key) =>
    bucket.bodies(key).flatMap((body) => (linkOf(body).isReceipt ? [] : [`I6: ${key} is no receipt`])),
  );
  return [
    ...unread,
    ...receipts.filter((key) => key.endsWith('/latest.json')).flatMap((key) => gapsIn(key, bucket.bodies(key))),
  ];
}

/** Sweeps check the same receipts after every step, so each text is parsed and hashed once. */
const known = new Map<string, Link & { readonly isReceipt: boolean; readonly digest: string }>();

function linkOf(body: string): NonNullable<ReturnType<typeof known.get>> {
  const found = known.get(body);
  if (found) return found;
  if (known.size >= 500) known.clear();
  const { format, run, ledger, fence, previous } = JSON.parse(body) as Link;
  const isReceipt = format === 1 && typeof run === 'string' && Array.isArray(ledger);
  const link = { fence, previous, isReceipt, digest: createHash('sha256').update(body).digest('hex') };
  known.set(body, link);
  return link;
}

function gapsIn(key: string, bodies: readonly string[]): string[] {
  const links = bodies.map(linkOf);
  return links.flatMap((link, at) => {
    const before = links[at - 1]?.digest ?? null;
    return [
      ...(link.previous === before ? [] : [`I6: version ${at} of ${key} does not name the one before it`]),
      ...(at > 0 && Number(link.fence) < Number(links[at - 1]?.fence)
        ? [`I6: version ${at} of ${key} has an older fence`]
        : []),
    ];
  });
}
