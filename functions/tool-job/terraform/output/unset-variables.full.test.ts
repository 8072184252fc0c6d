import { describe, expect, it } from 'vitest';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../../job.fixture.ts';

for (const tool of ['terraform', 'tofu', 'terragrunt'])
  describe.skipIf(!isInstalled(tool))(tool, () => {
    it('names each required variable that has no value', async () => {
      const fixture = openJobFixture();
      const backend = `terraform {\n backend "local" { path = "${fixture.folder}/app.tfstate" }\n}`;
      const source = await fixture.source({
        'app/main.tf': `${backend}\nvariable "token" {}\nvariable "zone" {}\nvariable "size" { default = 1 }`,
        'app/terragrunt.hcl': '',
      });
      const outcome = await fixture.job(workOn(source, { tool, root: { path: 'app', varFiles: [] } }));
      const expected = ['token', 'zone'].map((path) =>
        expect.objectContaining({ title: 'No value for required variable', path }),
      );
      // OpenTofu lists them in random order.
      expect(outcome).toMatchObject({ did: 'failed', diagnostics: expect.arrayContaining(expected) });
      expect(outcome).toHaveProperty('diagnostics.length', 2);
    });
  });
