/** `npm run schema`: regenerates the checked-in schemas and reference pages. */

import { writeFileSync } from 'node:fs';
import { registry } from '../shared/adapters/registry.ts';
import { driftJsonSchema } from '../shared/drift/format/json-schema.ts';
import { planJsonSchema } from '../shared/plan/json-schema.ts';
import { policyJsonSchema } from '../shared/policy/json-schema.ts';
import { assumptionsPage } from './reference/assumptions-page.ts';
import { dashboardPictures } from './reference/dashboard-picture.ts';
import { errorsPage } from './reference/errors-page.ts';
import { eventsJsonSchema } from './reference/events-schema.ts';
import { planFormatPage } from './reference/plan-format-page.ts';
import { policyPage } from './reference/policy-page.ts';
import { withLists } from './reference/provider-lists.ts';
import { providersPageLists } from './reference/providers-page.ts';
import { recipesPage } from './reference/recipes-page.ts';

const root = new URL('../', import.meta.url);
/** Generators by output path, relative to the repository root. */
export const generatedFiles: Readonly<Record<string, () => string>> = {
  'infra/simulator/assumptions.md': assumptionsPage,
  'docs/README.md': () => withLists('docs/README.md'),
  'docs/drift.v1.schema.json': () => `${JSON.stringify(driftJsonSchema(), null, 2)}\n`,
  'docs/events.schema.json': () => `${JSON.stringify(eventsJsonSchema(), null, 2)}\n`,
  'docs/reference/errors.md': errorsPage,
  'docs/lockkeeper.schema.json': () => `${JSON.stringify(policyJsonSchema(), null, 2)}\n`,
  'docs/reference/plan-format.md': () => planFormatPage(registry),
  ...Object.fromEntries(dashboardPictures.map(({ name, draw }) => [`docs/pictures/dashboard/${name}`, draw])),
  'docs/reference/policy.md': policyPage,
  'docs/reference/providers.md': () => withLists('docs/reference/providers.md', providersPageLists(registry)),
  'docs/reference/recipes.md': () => recipesPage(registry),
  'docs/reference/runs.md': () => withLists('docs/reference/runs.md'),
  'docs/release.plan.schema.json': () => `${JSON.stringify(planJsonSchema(registry), null, 2)}\n`,
};

if (import.meta.main) {
  for (const [path, content] of Object.entries(generatedFiles)) writeFileSync(new URL(path, root), content());
}
