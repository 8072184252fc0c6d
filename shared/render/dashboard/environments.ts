import { completeCommand, completeCommands } from '../../model/run/complete-commands.ts';
import type { EnvironmentStatus } from '../../model/run/environment-status.ts';
import { approvalPage, consolePage, pageLink } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { type StatusRow, statusRows, statusTitle } from '../text/status-rows.ts';
import type { CommandTarget } from './dashboard-data.ts';
import { fixedPart, type Part } from './layout.ts';
import { commitLink, installationFlag } from './row-text.ts';

const glyphs: Readonly<Record<StatusRow['kind'], string>> = {
  released: '✅',
  none: '➖',
  running: '🔄',
  waiting: '⏳',
  stopped: '❌',
};

const tableHead = '\n| Environment | State | Commit | Details |\n|---|---|---|---|\n';

/** The table of what each environment runs and waits for. It takes at most half of the space left at its rank. */
export function environmentParts(statuses: readonly EnvironmentStatus[], at: CommandTarget, rank: number): Part[] {
  if (statuses.length === 0) return [];
  const blocks = statuses.map((status) =>
    statusRows(status)
      .map((row, index) => tableRow(index === 0 ? `**${prose(statusTitle(status, statuses))}**` : '', row, at))
      .join(''),
  );
  const omitted = (n: number): string =>
    `\n${count(n, 'environment')} omitted for length. Run ${code(`lockkeeper status${installationFlag(at)}`)}.\n`;
  function render(room: number): string | undefined {
    let left = room - tableHead.length - omitted(blocks.length).length;
    const end = blocks.findIndex((block) => {
      left -= block.length;
      return left < 0;
    });
    if (end === 0) return undefined;
    return end < 0
      ? tableHead + blocks.join('')
      : tableHead + blocks.slice(0, end).join('') + omitted(blocks.length - end);
  }
  const heading = fixedPart('\n### Environments\n', 0);
  return [heading, { rank, share: 0.5, under: heading, render, instead: omitted(blocks.length) }];
}

function tableRow(title: string, row: StatusRow, at: CommandTarget): string {
  const { installation } = at;
  const { label, kind, commit, text, command, run, digest } = row;
  const page = digest ? approvalPage(at.console, digest) : run ? consolePage(at.console, run) : undefined;
  const details = command === undefined ? '' : ` Details: ${code(completeCommand(command, { installation }))}`;
  return `| ${title} | ${glyphs[kind]}&nbsp;${label} | ${commit ? commitLink(commit) : ''} | ${message(completeCommands(text, { installation }))}${details}${pageLink(page, ' ')} |\n`;
}
