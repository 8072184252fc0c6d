/** Lists what the checkout's product can store, from its source and schemas, with the names of `stored-kinds.ts`. */
import { execFileSync } from 'node:child_process';
import { commandRecord } from '../../../events/command-record.ts';
import { consoleRequest } from '../../../events/console-request.ts';
import { controlFormat } from '../../../events/control/control-format.ts';
import { inboundEvent } from '../../../events/inbound-event.ts';
import { lineMessage } from '../../../events/line-message.ts';
import { holdClick, rollbackClick, slackClick } from '../../../events/slack-click.ts';
import { planFormat } from '../../../shared/model/approval/plan-document.ts';
import { purposeTraits } from '../../../shared/model/run/purpose/purpose-traits.ts';
import { checkout } from './release-folder.ts';

/** The text that matches after `\K` in the product's source. */
function inSource(pattern: string, ...paths: string[]): string[] {
  const args = ['grep', '-hoP', pattern, '--', ...paths, ':!*.test.ts', ':!*.fixture.ts'];
  return execFileSync('git', args, { cwd: checkout, encoding: 'utf8' }).trim().split('\n');
}

const numbered = (name: string, formats: Iterable<unknown>): string[] => [...formats].map((one) => `${name} ${one}`);

/** Keys that are computed, and formats that no table or schema lists. */
const unlisted = [
  ...['ACCEPT', 'LIFT', 'CONFIRM', 'FOUND', 'EDITED'].map((name) => `item SCOPE/${name}`),
  ...['item RUN/EXEC', 'adoption', 'stage 1', 'run 5', 'command 4'],
  ...numbered('item DECISION', [1, 2, 3, 4]),
  ...numbered('item CLAIM', [1, 2]),
  ...numbered('item LINE', [1, 2, 3]),
];

export function releaseKinds(): string[] {
  const partitions = inSource("^    '?\\K[A-Z/]+(?='?:)", 'shared/store/sides/item-owners.ts');
  const sortKeys = inSource(
    "(sk: |[pP]refix\\b.* =>? |SortKey = |keyOf\\(run, )['`]\\K[A-Z]+(?=[#'])",
    ...['shared/store', 'shared/table', 'shared/reporting', 'functions/cli/backends'],
  );
  const folders = inSource("^  '?\\K[a-z/-]+(?='?: (?!\\(\\) => undefined))", 'shared/store/sides/object-owners.ts');
  const kinds = [
    ...partitions.map((name) => (name.includes('/') ? `item ${name}` : `item ${name}/*`)),
    ...sortKeys.map((name) => `item */${name}`),
    ...folders.map((folder) => `object ${folder}/`),
    ...Object.values(purposeTraits).map(({ format }) => `run ${format}`),
    ...inboundEvent.options.flatMap(({ shape }) => numbered(`intake ${shape.event.value}`, shape.format.values)),
    ...numbered('command', commandRecord.shape.format.values),
    ...[slackClick, holdClick, rollbackClick].flatMap(({ shape }) => numbered('slack', shape.format.values)),
    ...numbered('console', consoleRequest.shape.format.values),
    ...numbered('control message', Object.values(controlFormat)),
    ...numbered('lines message', lineMessage.shape.format.values),
    `plan document ${planFormat}`,
    ...unlisted,
  ];
  return [...new Set(kinds)].sort();
}
