import { codec } from '../../json/codec.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import type { DashboardRequest } from './dashboard-request.ts';
import type { Row } from './row.ts';

export const rowCodec = codec<Row>({ lastRead: 'seen' });
export const requestCodec = codec<DashboardRequest>({ notified: 'told' });

/** The `status` of a request in the sweep's index. */
export const openRequestStatus = 'ticked';

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export const parseRow = (item: Item): Row => rowCodec.decode(withTexts(item, 'plan', 'environment', 'version'));

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export const parseDashboardRequest = (item: Item): DashboardRequest =>
  requestCodec.decode(withTexts(item, 'box', 'digest', 'state', 'version'));

function withTexts(item: Item, ...required: readonly string[]): Item {
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, 1, () => required.every((name) => isText(item[name])));
  return item;
}
