/** User actions on the dashboard issue. */
import { z } from 'zod';
import { dashboardIssueOf } from '../dashboard.ts';
import { sendWebhook } from '../fixture.ts';
import { move } from '../move.ts';

const box = z.enum(['apply', 'repair', 'repair-all', 'rescan']);

const tabs = new WeakMap<object, string>();

export const dashboard = {
  /** Selects the first matching unchecked checkbox and sends the edit event. */
  checkbox: move(
    z.union([box, z.strictObject({ box, environment: z.string().default(''), line: z.string().optional() })]),
    async (fixture, input, step) => {
      const wanted = typeof input === 'string' ? { box: input, environment: '', line: undefined } : input;
      const ofStack = (one: string): boolean => wanted.line === undefined || one.includes(` line="${wanted.line}" -->`);
      const { control } = fixture.house.sim;
      const { number, body } = dashboardIssueOf(fixture);
      const line = body
        .split('\n')
        .find(
          (one) =>
            one.startsWith('- [ ]') &&
            one.includes(`lockkeeper:${wanted.box} `) &&
            one.includes(`env="${wanted.environment}`) &&
            ofStack(one),
        );
      const marker = /<!-- lockkeeper:[^>]*-->/.exec(line ?? '')?.[0];
      if (marker === undefined)
        throw new Error(`the dashboard has no unchecked checkbox ${JSON.stringify(wanted)}:\n${body}`);
      const author = step.as ?? 'kim';
      const { from } = control.edit('github.editIssue', { number, author, tick: marker });
      return sendWebhook(fixture, step, control.webhook('issues.edited', { number, from, sender: author }));
    },
  ),
  /** `open` loads the dashboard, and `apply` selects that checkbox without reloading the page. */
  dashboardTab: move(z.enum(['open', 'apply']), async (fixture, action, step) => {
    const { control } = fixture.house.sim;
    const { number, body: latest } = dashboardIssueOf(fixture);
    if (action === 'open') {
      tabs.set(fixture, latest);
      return {};
    }
    const [author, body] = [step.as ?? 'kim', tabs.get(fixture)?.replace(/- \[ \](?=.*lockkeeper:apply )/, '- [x]')];
    if (body === undefined) throw new Error('no earlier step has opened the dashboard');
    const { from } = control.edit('github.editIssue', { number, author, body });
    return sendWebhook(fixture, step, control.webhook('issues.edited', { number, from, sender: author }));
  }),
  /** Replaces all matches of a regular expression in the issue body. */
  editDashboard: move(z.strictObject({ from: z.string(), to: z.string() }), async (fixture, change, step) => {
    const { control } = fixture.house.sim;
    const { number, body } = dashboardIssueOf(fixture);
    const author = step.as ?? 'kim';
    const { from } = control.edit('github.editIssue', {
      number,
      author,
      body: body.replaceAll(new RegExp(change.from, 'g'), change.to),
    });
    return sendWebhook(fixture, step, control.webhook('issues.edited', { number, from, sender: author }));
  }),
} as const;
