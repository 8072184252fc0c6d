/**
 * Reads the fields through which stored records refer to objects. Only Lockkeeper writes these fields, whereas a pull
 * request chooses the parameters, outputs and messages beside them. A record that cannot be decoded refers to nothing.
 */

import { orUndefined } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { effectsKey, type PlanDocument, planFileKey, planFormat, planKey } from '../../model/approval/plan-document.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { asStackSpec, stackJobOf } from '../../model/kinds/stack.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { runLineCodec } from '../../model/run/lines/run-line-codec.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import type { Item } from '../../ports/table.ts';
import { attributeDigestsKey } from '../approvals/attribute-records.ts';
import { parseDashboardRequest, parseRow } from '../dashboard/codec.ts';
import { headCodec } from '../ledger/head.ts';
import { tryParseOwnReceipt } from '../receipts/codec.ts';
import { findingsCodec, findingsKey } from '../scans/store-findings.ts';
import { folderOfObject, ownerOfObject } from './object-owners.ts';
import type { Owner } from './owner.ts';

type Keys = readonly (string | undefined)[];

const present = (keys: Keys): string[] => keys.filter((key) => typeof key === 'string');

/** A checkbox's digest is that of its effects or of a plan document. */
const ofCheckbox = (digest: string | undefined): Keys => (digest ? [effectsKey(digest), planKey(digest)] : []);

const ofLedgerLine = ({ entries }: LedgerLine): Keys => entries.flatMap((entry) => describeEntry(entry).objects ?? []);

function ofRun(run: Run): Keys {
  const { plan, request, approval } = run;
  return [
    plan.object,
    plan.hash && planFileKey(plan.hash),
    ...(request.options.plans ?? []).map(({ object }) => object),
    request.purpose.name === 'move' ? request.purpose.to.plan.object : undefined,
    ...[approval.request, approval.consumed].map((one) => one && planKey(one.digest)),
    ...ofCheckbox(dashboardRequestOf(run)?.digest),
  ];
}

const ofRunLine = ({ spec, result, applied }: RunLine): Keys =>
  [asStackSpec(spec)?.settings, stackJobOf(result), stackJobOf(applied)].map((part) => part?.saved?.object);

/** By `<partition>/<sort key>`. */
const itemReaders: Readonly<Record<string, (item: Item) => Keys>> = {
  'RUN/META': (item) => ofRun(decodeRun(item)),
  'RUN/LINE': (item) => ofRunLine(runLineCodec.decode(item)),
  'SCOPE/LEDGER': (item) => ofLedgerLine(ledgerLineOf(item)),
  'SCOPE/HEAD': (item) => headCodec.decode(item).history.map(({ live }) => live?.plan.object),
  'DASH/TICK': (item) => ofCheckbox(parseDashboardRequest(item).digest),
  'DASH/ROW': (item) => {
    const { pending, drift } = parseRow(item);
    return [pending, drift].flatMap((difference) => ofCheckbox(difference?.digest));
  },
};

/** The keys of the objects that an item needs, and whose own keys may not tell their side. */
export function referencesOfItem(item: Item): string[] {
  const read = itemReaders[[item.pk, item.sk].map((key) => key.split('#', 1)).join('/')];
  return present(orUndefined(() => read?.(item)) ?? []);
}

/** What an object's body tells. */
export interface ObjectContent {
  /** The environment of a plan document. */
  readonly owner?: Owner;
  /** The run of a receipt, which outlives the run's items. */
  readonly run?: string;
  readonly references: readonly string[];
}

function ofPlanDocument(key: string, body: string): ObjectContent | undefined {
  if (key !== planKey(sha256(body))) return undefined;
  const { format, repository, environment, plan, lines } = JSON.parse(body) as PlanDocument;
  if (!(format <= planFormat) || typeof repository !== 'string' || typeof environment !== 'string') return undefined;
  return {
    owner: { is: 'environment', repository, environment },
    references: [planFileKey(plan.hash), ...lines.map(({ effects }) => attributeDigestsKey(effects))],
  };
}

function ofReceipt(_key: string, body: string): ObjectContent | undefined {
  const receipt = tryParseOwnReceipt(body);
  if (!receipt) return undefined;
  const { run, plan, ledger } = receipt;
  return { run, references: present([plan.hash && planFileKey(plan.hash), ...ledger.flatMap(ofLedgerLine)]) };
}

function ofFindings(_key: string, body: string): ObjectContent {
  const { apply, repair, lines } = findingsCodec.decode(JSON.parse(body));
  const checkboxes = [apply, repair, ...lines.map(({ stack }) => stack?.box)];
  return { references: present(checkboxes.flatMap((checkbox) => ofCheckbox(checkbox?.digest))) };
}

function readerOf(key: string): ((key: string, body: string) => ObjectContent | undefined) | undefined {
  const owner = ownerOfObject(key);
  if (owner?.is === 'plan') return ofPlanDocument;
  if (owner?.is === 'run' && key === findingsKey(owner.run)) return ofFindings;
  return folderOfObject(key) === 'receipts' ? ofReceipt : undefined;
}

/** Whether {@link contentOfObject} reads this object. Most others are encrypted, and can be large. */
export const hasReadableContent = (key: string): boolean => readerOf(key) !== undefined;

export const contentOfObject = (key: string, body: string): ObjectContent | undefined =>
  orUndefined(() => readerOf(key)?.(key, body));
