/** The fixture is `kubectl get secrets -l owner=helm -o json` after 0.2.0 had installed a chart with two objects. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isOurRevision } from '../../../functions/tool-job/kubernetes/helm/release/history.ts';
import { movesOf } from '../../../functions/tool-job/kubernetes/helm/release/moves-note.ts';
import {
  declaredDocuments,
  joinManifest,
  objectsIn,
  splitManifest,
  withHidden,
} from '../../../functions/tool-job/kubernetes/helm/release/rendering.ts';
import { parseRevisions } from '../../../functions/tool-job/kubernetes/helm/release/revisions.ts';

it('opens a Helm revision of 0.2.0, and loses nothing when it hides an object from Helm', () => {
  const revisions = parseRevisions(
    readFileSync(new URL('db10a583/helm-history.json', import.meta.url), 'utf8'),
    'shop',
  );
  expect(revisions.map((one) => [isOurRevision(one), movesOf(one)])).toEqual([[true, { passed: [], received: [] }]]);

  const manifest = revisions[0]?.record.manifest ?? '';
  const hidden = joinManifest(withHidden(splitManifest(manifest), ({ kind }) => kind === 'Secret'));

  expect(splitManifest(hidden).flatMap(objectsIn)).toMatchObject([{ data: { colour: 'red' } }]);
  expect(declaredDocuments(hidden).flatMap(objectsIn)).toMatchObject([
    { stringData: { user: 'example' } },
    { data: { colour: 'red' } },
  ]);
});
