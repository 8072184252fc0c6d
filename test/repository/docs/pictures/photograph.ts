/** Takes the manual's pictures in Chromium, which needs a font with emoji. */
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { launchBrowser } from '../../../support/ui/browser.ts';
import { root } from '../fences.ts';
import { commentHtml, slackHtml } from './html.ts';

export interface Subjects {
  readonly comment: string;
  readonly blocks: readonly unknown[];
  /** Display names, by Slack id. */
  readonly names: Readonly<Record<string, string>>;
  /** The address of a run's page, on loopback. */
  readonly runPage: string;
}

const pathOf = (name: string): string => join(root, 'docs/pictures', name);

export async function photograph({ comment, blocks, names, runPage }: Subjects): Promise<void> {
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ reducedMotion: 'reduce', timezoneId: 'UTC', locale: 'en-US' });
  page.setDefaultTimeout(120_000);

  await page.setViewportSize({ width: 820, height: 600 });
  for (const [name, html] of [
    ['comment.png', commentHtml(comment)],
    ['slack-request.png', slackHtml(blocks, names)],
  ] as const) {
    await page.setContent(html);
    await page.locator('main').screenshot({ path: pathOf(name) });
  }

  await page.setViewportSize({ width: 1100, height: 720 });
  await page.goto(runPage);
  await page.locator('.node').first().waitFor();
  await page.screenshot({ path: pathOf('run-page.png') });
}
