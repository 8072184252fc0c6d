/** A team that merges pull requests on the emulated installation, and uses its console in Chromium. */

import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { until } from '../../../functions/demo/harness/until.ts';
import { skipTo } from '../../../infra/local/idle.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { type Visitor, visitor } from '../../support/ui/visitor.ts';
import type { EmulatorHarness } from '../harness/harness.ts';

type Files = Record<string, string | null>;

export const click = (page: Page, name: string, role: 'button' | 'link' = 'button'): Promise<void> =>
  page.getByRole(role, { name, exact: true }).first().click();

export function hostedTeam(harness: EmulatorHarness, browser: Browser, id: number = demo.repositoryId) {
  const { control } = harness.sim;
  const repository = String(id);
  /** Script errors and violations of the content security policy. */
  const errors: string[] = [];
  let merges = 0;

  /** Skips the waits of the next two minutes. */
  async function settle(): Promise<void> {
    async function isIdle(): Promise<true | undefined> {
      const due = await harness.emulator.nextDue();
      if (due === undefined || due - Date.now() > 120_000) return due === undefined ? undefined : true;
      skipTo(due);
      return undefined;
    }
    await until('the installation to be idle', isIdle, 600_000);
  }

  async function as(login: string): Promise<Visitor> {
    const one = visitor(String(harness.consoleUrl), id);
    await one.signIn(login);
    return one;
  }

  async function runOf(commit: string, environment = 'production'): Promise<Run> {
    await settle();
    const runs = await harness.runs({ commit, repository: id });
    return runs.find((run) => run.environment === environment) ?? expect.fail(`no run in ${environment}`);
  }

  return {
    errors,
    settle,
    as,
    runOf,
    /** Returns the merge's commit. */
    async merge(title: string, files: Files, author = 'kim'): Promise<string> {
      const branch = `change-${++merges}`;
      control.edit('github.push', { repository, branch, files, message: title, author });
      const { number } = control.edit('github.open', { repository, branch, title, author });
      const { sha, before = '' } = control.edit('github.merge', { repository, number, author });
      await control.deliver(harness.webhookUrl, control.webhook('push', { repository, before }), harness.webhookSecret);
      await settle();
      return sha;
    },
    async approve(commit: string, login = 'robin'): Promise<Run> {
      const { id: run, approval } = await runOf(commit);
      const request = { run, digest: approval.request?.digest ?? '', q: String(approval.request?.q) };
      expect(await (await as(login)).post('approve', request)).toMatchObject({ status: 200 });
      return runOf(commit);
    },
    /** Signs in with a new browser profile. @param route the part after `#/`. Without it, the list of repositories. */
    async visit(login: string, route?: string): Promise<Page> {
      const page = await browser.newPage({ reducedMotion: 'reduce', viewport: { width: 1280, height: 800 } });
      page.setDefaultTimeout(120_000);
      page.on('pageerror', ({ message }) => errors.push(message));
      page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && errors.push(message.text()));
      await page.goto(`${harness.consoleUrl}${route === undefined ? '' : `r/${id}/#/${route}`}`);
      await page.getByLabel('Username').fill(login);
      await click(page, 'Authorize');
      return page;
    },
  };
}

export type HostedTeam = ReturnType<typeof hostedTeam>;
