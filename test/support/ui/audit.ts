import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

/** Waits for `text`, then runs axe: every rule in the light theme, and contrast in the dark one at a phone's width. */
export async function auditPage(page: Page, text: string): Promise<void> {
  await page.getByText(text).first().waitFor();
  if (await page.evaluate('!window.axe')) await page.evaluate(axe.source);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width: colorScheme === 'dark' ? 390 : 1280, height: 720 });
    expect
      .soft(
        await page.evaluate(
          '[...document.querySelectorAll("html, .scroll")].some((box) => box.scrollWidth > box.clientWidth)',
        ),
        `${text} overflows`,
      )
      .toBe(false);
    const options = { preload: false, ...(colorScheme === 'dark' && { runOnly: ['color-contrast'] }) };
    const violations = await page.evaluate<axe.Result[]>(
      `axe.run(${JSON.stringify(options)}).then((result) => result.violations)`,
    );
    expect
      .soft(
        violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
        `${text}, ${colorScheme}`,
      )
      .toEqual([]);
  }
}
