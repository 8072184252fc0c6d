/** Records which kinds of item, object and message a release can write. */
import { writeFileSync } from 'node:fs';
import { test } from 'vitest';
import { newFixturePath } from './release-folder.ts';
import { releaseKinds } from './release-kinds.ts';

test('kinds.json', () => writeFileSync(newFixturePath('kinds.json'), `${JSON.stringify(releaseKinds(), null, 2)}\n`));
