import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { installationName } from '../cdk.ts';
import type { Endpoint } from '../endpoint.ts';
import { lockkeeper } from '../lockkeeper.ts';

interface Document {
  readonly ok: boolean;
  readonly checks: readonly {
    readonly check: string;
    readonly ok: boolean;
    readonly says: string;
    readonly remedy?: string;
  }[];
}

/** Runs `lockkeeper doctor` against the deployment and the simulated GitHub. */
export const doctor = (endpoint: Endpoint): Chapter => ({
  name: 'doctor',
  title: 'lockkeeper doctor checks the installation',
  after: [],
  async run(context, page) {
    const webhookUrl = String(context.harness.emulator.outputs['WebhookUrl']);
    const { sim } = context.harness;
    const sendTo = (url: string) => sim.control.edit('github.hook', { url });
    const ask = async (installation: string) => {
      const { exit, stdout, stderr } = await lockkeeper(
        endpoint,
        ['doctor', '--installation', installation, '--json'],
        {
          GITHUB_API_URL: sim.urls.github,
        },
      );
      check(stdout.startsWith('{'), 'doctor prints JSON', stderr);
      check(!Object.values(canaries).some((secret) => stdout.includes(secret)), 'the output contains no secret');
      return { exit, ...(JSON.parse(stdout) as Document) };
    };
    sendTo(webhookUrl);
    const found = await ask(installationName);
    const missing = found.checks.filter(({ ok }) => !ok);
    check(found.exit === 0 && found.ok && missing.length === 0, 'nothing is missing', missing);
    page.step(
      'lockkeeper doctor --installation Lockkeeper',
      `${found.checks.length} checks, all ok: ${found.checks.map((one) => one.check).join(', ')}`,
    );
    sendTo('https://elsewhere.example/hook');
    const misled = await ask(installationName);
    const [only, ...others] = misled.checks.filter(({ ok }) => !ok);
    check(
      misled.exit === 1 && only?.check === 'GitHub App webhook' && others.length === 0,
      'doctor detects a wrong webhook URL',
      misled.checks,
    );
    page.step('A user changes the webhook URL in GitHub', `The check fails: ${only.says}. ${only.remedy}`);
    const nowhere = await ask('Nowhere');
    check(nowhere.exit === 1 && nowhere.checks.length === 1, 'doctor detects a missing installation', nowhere.checks);
    page.step('lockkeeper doctor --installation Nowhere', `The check fails: ${nowhere.checks[0]?.says}`);
  },
});
