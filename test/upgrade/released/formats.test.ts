/** A release's fixtures hold everything that it could write, and today's readers take it without losing a field. */
import { describe, expect, test } from 'vitest';
import { commandRecord } from '../../../events/command-record.ts';
import { consoleRequest } from '../../../events/console-request.ts';
import { controlMessage } from '../../../events/control/control-message.ts';
import { inboundEvent } from '../../../events/inbound-event.ts';
import { lineMessage } from '../../../events/line-message.ts';
import { retireCommand } from '../../../events/retire-command.ts';
import { holdClick, rollbackClick, slackClick } from '../../../events/slack-click.ts';
import { decisionCodec } from '../../../shared/model/approval/decision.ts';
import { ledgerLineCodec, ledgerLineOf } from '../../../shared/model/ledger/codec.ts';
import { parseRunLine, runLineCodec } from '../../../shared/model/run/lines/run-line-codec.ts';
import { encodeRun, parseRun } from '../../../shared/model/run/run-codec.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { requestCodec, rowCodec } from '../../../shared/store/dashboard/codec.ts';
import { headCodec } from '../../../shared/store/ledger/head.ts';
import { parseReceipt, receiptCodec } from '../../../shared/store/receipts/codec.ts';
import { ownerOfItem } from '../../../shared/store/sides/item-owners.ts';
import { ownerOfObject } from '../../../shared/store/sides/object-owners.ts';
import { recordedStores } from './recorded-stores.ts';
import { readJsonFixture, releases } from './release-folder.ts';
import { headOf, kindsIn } from './stored-kinds.ts';

/** A job that cannot read a cached download fetches it again. An entry lasts two days, and serves one platform. */
const disposable = ['object tools/apply/cache/', 'object tools/plan/cache/'];

const requests = {
  intake: inboundEvent,
  command: commandRecord.or(retireCommand),
  slack: slackClick.or(holdClick).or(rollbackClick),
  console: consoleRequest,
};

function request({ pk, sk, ...record }: Item): object {
  return { pk, sk, ...requests[record['kind'] as keyof typeof requests].parse(record) };
}

/** A run keeps attributes that it does not know, so a renamed field would be written back, but have no effect. */
function run(item: Item): object {
  const parsed = parseRun(item);
  const ofTheTable = ['pk', 'sk', 'item', 'format', 'writeId', 'ttl', 'status', 'since', 'repo', 'order'];
  expect(Object.keys(parsed.attributes).filter((name) => !ofTheTable.includes(name))).toEqual([]);
  return encodeRun(parsed);
}

const through =
  <T>(codec: { decode(stored: unknown): T; encode(value: T): object }) =>
  (item: Item): object =>
    codec.encode(codec.decode(item));

/** Reads an item and writes it back, by its sort key. The other kinds are used as they are stored. */
const rewriters: Readonly<Record<string, (item: Item) => object>> = {
  META(item) {
    if (item['item'] === 'stage') return item;
    return item['item'] === 'run' ? run(item) : request(item);
  },
  COMMAND: request,
  DELIVERY: request,
  LINE: (item) => runLineCodec.encode(parseRunLine(item)),
  LEDGER(item) {
    const { pk, sk, format, writeId } = item;
    return { pk, sk, format, writeId, ...ledgerLineCodec.encode(ledgerLineOf(item)) };
  },
  DECISION: through(decisionCodec),
  HEAD: through(headCodec),
  ROW: through(rowCodec),
  TICK: through(requestCodec),
};

describe.each(releases)('what %s stored', (_version, folder) => {
  const fixtures = recordedStores(folder);

  test('has a fixture for every kind of item, object and message, and every format', () => {
    const kinds = readJsonFixture(folder, 'kinds.json') as string[];
    const held = Object.values(fixtures).flatMap((stores) => stores.flatMap((store) => kindsIn(store, kinds)));
    expect(kinds.filter((kind) => !held.includes(kind))).toEqual(disposable);
  });

  test.each(Object.entries(fixtures))('opens whole: %s', (_name, stores) => {
    const items = stores.flatMap((store) => store.items) as Item[];
    const objects = stores.flatMap((store) => store.objects);
    const receipts = objects.filter(({ key }) => key.endsWith('/latest.json'));
    expect(receipts).not.toEqual([]);
    for (const item of items) expect(rewriters[headOf(item.sk)]?.(item) ?? item).toEqual(item);
    for (const { body } of receipts) expect(JSON.stringify(receiptCodec.encode(parseReceipt(body)))).toBe(body);
    for (const { queue, body } of stores.flatMap((store) => store.messages))
      expect((queue === 'lines' ? lineMessage : controlMessage).parse(JSON.parse(body))).toEqual(JSON.parse(body));
    // `state init` and `state copy` refuse what has no owner.
    expect([
      ...items.filter((item) => !ownerOfItem(item)),
      ...objects.filter(({ key }) => !ownerOfObject(key)),
    ]).toEqual([]);
  });
});
