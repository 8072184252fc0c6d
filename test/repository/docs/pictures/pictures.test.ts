/** Releases the README's plan on an installation, and compares what a reviewer sees with the text that was pictured. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadRunReport } from '../../../../functions/queries/run-report.ts';
import { runView } from '../../../../functions/web-app/views/run.ts';
import { textOf } from '../../../../infra/simulator/slack/block-kit.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { createFixture, hintFlagsOf } from '../../../scenarios/fixture.ts';
import { githubOutput } from '../../../scenarios/observed.ts';
import type { Step } from '../../../scenarios/options.ts';
import { playStep } from '../../../scenarios/play.ts';
import { scenarioSchema } from '../../../scenarios/scenario.ts';
import { openCloud } from '../../../support/harness/cloud.ts';
import { exampleOf, normalize } from '../transcript.ts';

const pictured = new URL('./pictured.txt', import.meta.url);
const names = { U0000ROBIN: 'robin', U0000ALEX: 'alex', S0RELEASERS: 'releasers' };
const production = {
  approvers: [
    { github: 'robin', slack: 'U0000ROBIN' },
    { github: 'alex', slack: 'U0000ALEX' },
  ],
  slack: { channel: 'C0RELEASES', mention: 'S0RELEASERS' },
};

test('the pictures show the real comment, Slack request and run page', async () => {
  const cloud = await openCloud();
  onTestFinished(() => cloud.stop());
  const policy = parse(exampleOf('README.md', 'yaml policy'));
  const scenario = scenarioSchema.parse({
    name: 'A pull request gets a preview, and its merge asks for approval in Slack',
    plan: exampleOf('README.md', 'yaml'),
    policy: { ...policy, environments: { ...policy.environments, production } },
    settings: { vercel: { outcome: 'READY' } },
    world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
    steps: [{ open: 'express-checkout' }, { merge: true }],
  });
  const fixture = createFixture(cloud, scenario);
  const { house } = fixture;
  const [open, merge] = scenario.steps as [Step, Step];

  await playStep(fixture, open);
  const preview = house.runs().find(({ environment }) => environment === 'preview') as Run;
  const { comment } = githubOutput(fixture, preview);
  await playStep(fixture, merge);
  const blocks = house.sim.stateOf('slack').channels[0]?.messages[0]?.blocks ?? [];
  const { repository } = preview;
  const { summary, lines } = await runView(
    { store: house.world(), repository, flags: hintFlagsOf(fixture) },
    preview.id,
  );
  const text = [comment, textOf(blocks), stringify({ summary, lines })]
    .join('\n\n')
    .replaceAll(/(?<=127\.0\.0\.1):\d+/g, '');

  expect(preview.outcome).toBe('complete');
  expect(textOf(blocks)).toContain('Approve');
  if (process.env['UPDATE_PICTURES']) {
    const { serveUi } = await import('../../../support/ui/serve.ts');
    const { photograph } = await import('./photograph.ts');
    const report = async (id: string) => loadRunReport(house.world(), await house.run(id));
    const { url } = await serveUi({ ...house, report }, repository);
    await photograph({ comment, blocks, names, runPage: `${url.replace('#/', `#/runs/${preview.id}`)}&line=connect` });
    writeFileSync(pictured, text);
  }
  expect(normalize(text), 'To refresh the pictures, run npm run pictures').toBe(
    normalize(readFileSync(pictured, 'utf8')),
  );
});
