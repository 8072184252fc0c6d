/** Reads dashboard state for expectations. */

import type { Item } from '../../shared/ports/table.ts';
import { parseRow } from '../../shared/store/dashboard/codec.ts';
import type { DashboardRequest } from '../../shared/store/dashboard/dashboard-request.ts';
import { type Row, rowState } from '../../shared/store/dashboard/row.ts';
import type { ScenarioFixture } from './fixture.ts';

/** The newest issue that the App has opened. */
export function dashboardIssueOf({ house }: ScenarioFixture): { readonly number: number; readonly body: string } {
  const [repository] = house.sim.stateOf('github').repositories;
  const issue = (repository?.issues ?? []).findLast(({ author, gone }) => author.endsWith('[bot]') && !gone);
  if (!issue) throw new Error('there is no dashboard issue');
  return { number: issue.number, body: issue.body.replaceAll('\r\n', '\n') };
}

/** Row states by environment, or by `<environment>/<line>` for a stack. */
export const rowsOf = ({ house }: ScenarioFixture): Record<string, string> =>
  Object.fromEntries(
    itemsOf<Item>(house, 'ROW#')
      .map(parseRow)
      .map((row) => [nameOf(row), row.open?.rests === 'asking' ? `${rowState(row)}, asking` : rowState(row)]),
  );

const nameOf = ({ environment, line }: Row): string => (line === undefined ? environment : `${environment}/${line}`);

/** Each dashboard request as `<checkbox> <state>`, oldest first. */
export const dashboardRequestsOf = ({ house }: ScenarioFixture): string[] =>
  itemsOf<DashboardRequest>(house, 'TICK#')
    .toSorted((a, b) => (a.at === b.at ? a.no - b.no : a.at < b.at ? -1 : 1))
    .map(({ box, state }) => `${box} ${state}`);

export const countChecked = (fixture: ScenarioFixture): number =>
  (dashboardIssueOf(fixture).body.match(/^- \[x\]/gm) ?? []).length;

export function dashboardComments(fixture: ScenarioFixture): string {
  const { number } = dashboardIssueOf(fixture);
  const [repository] = fixture.house.sim.stateOf('github').repositories;
  return (repository?.comments ?? []).flatMap(({ issue, body }) => (issue === number ? [body] : [])).join('\n');
}

const itemsOf = <T>(house: ScenarioFixture['house'], prefix: string): T[] =>
  house.memory.items().filter(({ pk, sk }) => pk.startsWith('DASH#') && sk.startsWith(prefix)) as unknown as T[];
