/** What a scan found wrong, by line, and the way to repair each. */

import { say } from '../../../shared/advice/sentences.ts';
import { resourceAddress } from '../../../shared/drift/format/address.ts';
import type { Attribute, DriftRecord } from '../../../shared/drift/format/record.ts';
import type { Advice } from '../../../shared/errors/advice.ts';
import { commitToRepair, isAsScanned, isRepairable } from '../../../shared/intake/console/button-gate.ts';
import { isAbsorbable } from '../../../shared/model/op/resource.ts';
import { hasEnded } from '../../../shared/model/phase/phase.ts';
import { type Run, reconciles, runScope } from '../../../shared/model/run/run.ts';
import type { KnownResource } from '../../../shared/model/scan/scanned-line.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { driftedText, partsAdvice, staysAdvice } from '../../../shared/render/dashboard/row-text.ts';
import { stepsToKeep } from '../../../shared/render/drift-advice.ts';
import { readLedgerLine } from '../../../shared/store/ledger/ledger-line.ts';
import { recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import type { Findings, LineFinding } from '../../../shared/store/scans/findings.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { readerOfRun } from '../../queries/reader.ts';
import { type Candidate, offer, whoApproves, withButtons } from '../buttons/offer.ts';
import { placeholders } from '../model/change-groups.ts';
import type { DriftedLine, FieldView } from '../model/views.ts';
import { awaitedDigest } from './display.ts';
import { describedName, type Page, policyFor, visibleStatuses } from './page.ts';

export async function driftedLines(
  page: Page,
  scan: Run,
  findings: Findings,
  records: readonly DriftRecord[],
): Promise<DriftedLine[]> {
  const lines = findings.lines.filter(({ resources }) => resources.some(({ drifted }) => drifted));
  if (lines.length === 0) return [];
  const { table } = page.store;
  const runs = (await recentRuns(table, page.repository.id)).filter((run) => runScope(run) === runScope(scan));
  const byAddress = new Map(records.map((record) => [JSON.stringify([record.member, record.address]), record]));
  const repairButton = lines.some(isRepairable) ? await repairButtons(page, scan, runs) : undefined;
  return inBatches(lines, async (finding) => {
    const { id: line, stack } = finding;
    const drifted = finding.resources.filter((resource) => resource.drifted);
    const isOutdated = !isAsScanned(finding, await readLedgerLine(table, runScope(scan), line));
    const repair = runs.find((run) => !hasEnded(run) && reconciles(run, line));
    const isOpen = !isOutdated && !repair;
    const offered = await offer(page, repairButton && isOpen && isRepairable(finding) ? [repairButton(line)] : []);
    const reader = readerOfRun(withButtons(page, offered.buttons).flags, scan);
    const [advice = '', ...alternatives] = isOpen ? adviceOf(finding, drifted).map((step) => say(reader, step)) : [];
    const recordOf = ({ key, label }: KnownResource): DriftRecord | undefined =>
      byAddress.get(JSON.stringify(stack ? [line, label] : [findings.plan, resourceAddress(line, key)]));
    return {
      ...offered,
      line,
      isOutdated,
      repair: repair && { run: repair.id, digest: awaitedDigest(repair) },
      resources: drifted.map((resource) => resourceView(resource, recordOf(resource))),
      advice,
      alternatives,
    };
  });
}

function resourceView(resource: KnownResource, record: DriftRecord | undefined): DriftedLine['resources'][number] {
  const { label, drifted = 'changed', cause, firstSeen, hasParts, stays } = resource;
  return {
    label,
    badge: { text: driftedText(drifted === 'missing' ? 'gone' : drifted, cause), tone: 'bad' },
    fields: (record?.attributes ?? []).map(attributeView),
    since: firstSeen,
    notes: hasParts ? [partsAdvice] : stays ? [staysAdvice] : [],
  };
}

export function attributeView({ path, before, after, sensitive }: Attribute): FieldView {
  const text = (value: unknown): string => (sensitive ? '(sensitive)' : (JSON.stringify(value) ?? placeholders.hidden));
  return { path, before: text(before), after: text(after) };
}

function adviceOf(finding: LineFinding, drifted: readonly KnownResource[]): Advice {
  if (!isRepairable(finding)) return [];
  const { id: line, stack } = finding;
  const advised = drifted.map(({ drifted: how, change }) => ({
    ...{ line, isStack: stack !== undefined, isMissing: how === 'missing', remedy: 'reconcile' as const },
    inCluster: stack?.toolScan?.engine === 'kubernetes',
    ...{ hasParts: false, stays: false, absorbs: change?.fields.some(isAbsorbable) ?? false },
  }));
  return [{ verb: 'reconcile', line, to: 'restore what was released' }, ...stepsToKeep(advised)];
}

/** Reads once what the buttons of all lines share. Undefined if the scope has no commit to apply again. */
async function repairButtons(
  page: Page,
  scan: Run,
  runs: readonly Run[],
): Promise<((line: string) => Candidate) | undefined> {
  const commit = await commitToRepair(page.store, scan);
  if (commit === undefined) return undefined;
  const stored = runs.map(({ settings }) => settings.commits?.[commit]).find(Boolean);
  const [policy, release] = await Promise.all([policyFor(page), describedName(page, commit, stored)]);
  const { current } =
    (await visibleStatuses(page, policy)).find(
      ({ plan, environment }) => plan === scan.plan.name && environment === scan.environment,
    ) ?? {};
  const asks = isProtected(policy, scan.environment);
  const sentences = [
    'This overwrites what was changed by hand in this line.',
    current?.state === 'released' && current.commit === commit
      ? 'It releases no newer commit.'
      : 'The release of this commit did not finish, so the repair also applies the rest of it.',
    asks && whoApproves(page, policy, scan.environment),
  ];
  return (line) => ({
    request: { verb: 'repair', run: scan.id, line, commit },
    label: 'Repair',
    caption: asks ? 'Needs an approval' : 'Applies at once',
    title: `Repair line ${line} in ${scan.environment}?`,
    releases: [{ role: 'Applies again', release }],
    text: sentences.filter(Boolean).join(' '),
    confirm: 'Start repair',
  });
}
