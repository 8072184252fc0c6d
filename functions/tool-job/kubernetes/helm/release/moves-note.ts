/**
 * Helm forgets an object that leaves a manifest. So a revision lists the objects that are moving in a comment. Clusters
 * hold this format, so it must stay readable.
 */

import { z } from 'zod';
import { tryParseJson } from '../../../../../shared/json/json-value.ts';
import { jsonAsYaml } from '../client/inputs.ts';
import { type Document, splitManifest } from './rendering.ts';
import type { Revision } from './revisions.ts';
import { objectRef } from './rollback-note.ts';

const heading = '# Lockkeeper moves: ';

const note = z.object({
  /** Left for another line. The release deletes one that is still its own once no line declares it. */
  passed: z.array(objectRef),
  /** The addresses that the revision took over. A restore or an undo does not delete them. */
  received: z.array(z.string()),
});

export type Moves = z.infer<typeof note>;

const isMovesNote = ({ text }: Document): boolean => text.startsWith(heading);

export function movesOf({ record }: Revision): Moves {
  const text = splitManifest(record.manifest).find(isMovesNote)?.text.slice(heading.length);
  return note.safeParse(tryParseJson(text ?? '')).data ?? { passed: [], received: [] };
}

/** Replaces the note of the revision that the documents came from. */
export function withMovesNote(documents: readonly Document[], moves: Moves): Document[] {
  const others = documents.filter((document) => !isMovesNote(document));
  if (moves.passed.length + moves.received.length === 0) return others;
  return [
    ...others,
    { source: 'chart/templates/lockkeeper-moves.yaml', text: heading + jsonAsYaml(JSON.stringify(moves)) },
  ];
}
