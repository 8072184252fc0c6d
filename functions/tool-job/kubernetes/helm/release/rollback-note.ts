/**
 * Helm applies and waits for everything in a manifest, and forgets what leaves it. So a rollback's revision keeps its
 * Jobs and CRDs in a comment. Clusters hold this format, so it must stay readable.
 */
import { z } from 'zod';
import { type KubeObject, refOf, serializeObjects } from '../../../../../shared/iac/kubernetes/object.ts';
import { tryParseJson } from '../../../../../shared/json/json-value.ts';
import { jsonAsYaml } from '../client/inputs.ts';
import { type Document, objectsIn, type Rendering, renderingOf } from './rendering.ts';
import type { Revision } from './revisions.ts';

const heading = '# Lockkeeper rollback: ';

export const objectRef = z.object({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.object({ name: z.string(), namespace: z.string().exactOptional() }),
});

const note = z.object({
  /** What the chart rendered and the rollback did not apply. */
  withheld: z.array(z.object({ source: z.string(), text: z.string() })),
  /** The release's objects that stayed in the cluster. */
  left: z.array(objectRef),
});
type Note = z.infer<typeof note>;

const noteIn = ({ text }: Document): Note | undefined =>
  text.startsWith(heading) ? note.safeParse(tryParseJson(text.slice(heading.length))).data : undefined;

/** Undefined unless a rollback made the revision. */
export const rollbackNoteOf = ({ record }: Revision): Note | undefined =>
  renderingOf(record).documents.map(noteIn).find(Boolean);

/** Undoes `withRollbackNote`. */
export const withoutRollbackNote = (documents: readonly Document[]): Document[] =>
  documents.flatMap((document) => noteIn(document)?.withheld ?? [document]);

/** All that the revision's chart rendered. */
export function wholeRendering({ record }: Revision): Rendering {
  const rendering = renderingOf(record);
  return { ...rendering, documents: withoutRollbackNote(rendering.documents) };
}

/** Moves the withheld objects into the note. */
export function withRollbackNote(
  documents: readonly Document[],
  isWithheld: (object: KubeObject) => boolean,
  left: readonly KubeObject[],
): Document[] {
  const [applied, withheld]: [Document[], Document[]] = [[], []];
  for (const document of documents) {
    const objects = objectsIn(document);
    if (!objects.some(isWithheld)) applied.push(document);
    // A `List` can hold objects of both sorts.
    else
      for (const object of objects)
        (isWithheld(object) ? withheld : applied).push({ ...document, text: jsonAsYaml(serializeObjects([object])) });
  }
  const text = heading + jsonAsYaml(JSON.stringify({ withheld, left: left.map(refOf) } satisfies Note));
  return [...applied, { source: 'chart/templates/lockkeeper-rollback.yaml', text }];
}
