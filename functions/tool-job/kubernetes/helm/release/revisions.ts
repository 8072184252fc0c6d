import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { orUndefined } from '../../../../../shared/errors/error.ts';
import { maxUnpackedBytes } from '../../../../../shared/iac/checkout/tar-file.ts';
import { listed } from '../../../../../shared/text/quoted.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { endedEarly } from '../../../stack/ended-early.ts';
import type { DirectReads } from '../../access/direct-reads.ts';
import type { Helm } from '../client/call.ts';

/** A revision as Helm stores it, and as it prints a dry run. Other fields are kept for when it is written back. */
export const releaseRecord = z.looseObject({
  version: z.number(),
  info: z.looseObject({
    status: z.string(),
    first_deployed: z.string().default(''),
    last_deployed: z.string().optional(),
    notes: z.string().optional(),
  }),
  manifest: z.string().default(''),
  hooks: z.array(z.looseObject({ path: z.string(), manifest: z.string() })).nullish(),
});

export type ReleaseRecord = z.infer<typeof releaseRecord>;

const secret = z.looseObject({
  metadata: z.looseObject({ labels: z.record(z.string(), z.string()) }),
  data: z.looseObject({ release: z.string() }),
});

export interface Revision {
  readonly record: ReleaseRecord;
  readonly secret: z.infer<typeof secret>;
}

export type Labels = Readonly<Record<string, string>>;

export const labelsOf = (revision: Revision): Labels => revision.secret.metadata.labels;

/** Oldest first. Also works after a cancellation. @throws ToolFailed `plan-failed`, `not-understood` */
export async function readRevisions(
  { run, log }: Helm,
  direct: DirectReads,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Promise<Revision[]> {
  const selector = `owner=helm,name=${name}`;
  const items = await direct.list({ apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespace }, selector);
  if (items) return parseRevisions(JSON.stringify({ items }), name);
  const args = ['get', 'secrets', '--selector', selector, '--output', 'json'];
  const end = await run({ program: 'kubectl', args, readsBack: true });
  if (end.end !== 'exited') throw endedEarly(end.end, 'kubectl get', {});
  if (end.exit !== 0) {
    log.append(end.stderr);
    const advice = /forbidden/i.test(end.stderr) ? ' Helm keeps it in Secrets: let the credential list them.' : '';
    throw new ToolFailed({ cause: 'plan-failed', message: `Cannot read the history of release ${name}.${advice}` });
  }
  return parseRevisions(end.stdout.toString('utf8'), name);
}

const listing = z.object({
  items: z.array(z.looseObject({ metadata: z.looseObject({ name: z.string(), namespace: z.string() }) })),
});

/** @param text kubectl's list of the Secrets. @throws ToolFailed `not-understood`, naming the damaged ones. */
export function parseRevisions(text: string, name: string): Revision[] {
  const damaged = (detail: string): ToolFailed =>
    new ToolFailed({ cause: 'not-understood', message: `The history of release ${name} is damaged${detail}` });
  const items = orUndefined(() => listing.parse(JSON.parse(text)).items);
  if (items === undefined) throw damaged('.');
  const revisions = items.map((item) =>
    orUndefined((): Revision => {
      const stored = secret.parse(item);
      return { secret: stored, record: decode(stored.data.release) };
    }),
  );
  const unread = items.filter((_, at) => revisions[at] === undefined).map(({ metadata }) => metadata);
  const names = unread.map((metadata) => metadata.name);
  if (unread[0])
    throw damaged(
      `: no revision can be read from ${listed(names, 'and', 3)}. Restore each such Secret from a backup, or run \`kubectl delete secret ${names.join(' ')} -n ${unread[0].namespace}\`. That deletes none of the release’s objects, and the next run finds them by their marks.`,
    );
  return revisions
    .flatMap((revision) => revision ?? [])
    .sort((revision, other) => revision.record.version - other.record.version);
}

/** Kubernetes adds a second layer of base64. */
function decode(data: string): ReleaseRecord {
  const packed = Buffer.from(Buffer.from(data, 'base64').toString('ascii'), 'base64');
  return releaseRecord.parse(JSON.parse(gunzipSync(packed, { maxOutputLength: maxUnpackedBytes }).toString('utf8')));
}

/**
 * Writes a revision back, unless someone has changed it since it was read.
 * @throws ToolFailed `busy`, `apply-failed`
 */
export async function rewriteRevision({ run, log }: Helm, { record, secret }: Revision, more: Labels): Promise<void> {
  const release = Buffer.from(gzipSync(JSON.stringify(record)).toString('base64')).toString('base64');
  const labels = { ...secret.metadata.labels, ...more, status: record.info.status };
  const input = JSON.stringify({ ...secret, metadata: { ...secret.metadata, labels }, data: { release } });
  const args = ['replace', '--validate=false', '--filename', '-'];
  const end = await run({ program: 'kubectl', args, input, readsBack: true });
  if (end.end !== 'exited') throw endedEarly(end.end, 'kubectl replace', {});
  if (end.exit === 0) return;
  if (/\((?:Conflict|NotFound)\)/.test(end.stderr))
    throw new ToolFailed({ cause: 'busy', message: 'Another Helm operation has just changed the release.' });
  log.append(end.stderr);
  throw new ToolFailed({ cause: 'apply-failed', message: `Cannot update revision ${record.version} of the release.` });
}

/** Frees Helm's lock. The revision keeps its number, so a plan that is based on it stays valid. */
export const markFailed = (helm: Helm, { record, secret }: Revision, description: string): Promise<void> =>
  rewriteRevision(helm, { secret, record: { ...record, info: { ...record.info, status: 'failed', description } } }, {});
