/**
 * A finding lives until it is resolved. This compares what scans and the dashboard say with the target itself.
 *
 * A *finding* begins when a scan reports an edit. It ends when the target no longer holds an edit, a commit says the edited value, or
 * somebody accepts the drift of its line.
 */
import type { DriftRecord } from '../../../../shared/drift/format/record.ts';
import type { Actor, Resources, Result, Scan } from '../hosts/host.ts';
import { declaredBy, suffixOf } from '../model/lines.ts';
import { placeOf, type Repository } from '../model/repository.ts';
import { Violation } from '../oracle.ts';
import type { ShownRow } from './dashboard.ts';
import { watchTarget } from './target.ts';

/** A resource that the tip declares, with the names that scans and the dashboard have for it. */
interface Subject {
  readonly key: string;
  readonly plan: string;
  readonly environment: string;
  readonly line: string;
  readonly isStack: boolean;
  readonly name: string;
  /** Whether the commit gives it a value, which an apply would write. */
  readonly isSet: boolean;
}

interface Finding {
  hadBox?: true;
  /** Since it began, a release was undone. A deleted resource may then count as not yet created. */
  mayBePending?: true;
  isPending?: true;
}

export interface DriftOracle {
  worked(actor: Actor | undefined, resources: Resources): void;
  edited(resources: Resources): void;
  accepted(environment: string, line: string): void;
  reported(result: Result): void;
  scanned(scan: Scan): void;
  /** Lockkeeper has written the dashboard. */
  shown(rows: readonly ShownRow[]): void;
  /** No work is left, so the dashboard has caught up. */
  settled(): void;
  /** Whether a green apply may leave the resource with another value than it declares. */
  excuses(key: string): boolean;
}

function subjectsOf(repository: Repository): Subject[] {
  const { released, main } = repository;
  return released.flatMap((environment) =>
    main.tip.tree.flatMap(({ name: plan, lines }) =>
      declaredBy(lines, placeOf(repository, main, environment)).map(({ key, line, value }) => {
        const [kind, variable = '', thing] = key.split(' ');
        return {
          key,
          plan,
          environment,
          line,
          isSet: value !== undefined,
          isStack: kind === 'root',
          name: kind === 'root' ? `thing.${thing}` : variable,
        };
      }),
    ),
  );
}

/** A renamed line can have a row and a finding under its former id. */
const isRowOf = ({ plan, environment, line, isStack }: Subject, row: ShownRow): boolean =>
  row.plan === plan && row.environment === environment && suffixOf(row.stack ?? '') === (isStack ? suffixOf(line) : '');

const itemOf = (subject: Subject, row: ShownRow): ShownRow['drifted'][number] | undefined =>
  row.drifted.find(
    ({ line, label }) =>
      isRowOf(subject, row) && suffixOf(line) === suffixOf(subject.line) && label.split(' ').includes(subject.name),
  );

const isUnread = ({ status }: DriftRecord): boolean => status === 'not-observed' || status === 'recorded';

/** What the scan says about a resource. Undefined if it did not read the line. */
function verdictOn(
  { plan, environment, line, isStack, name }: Subject,
  scan: Scan,
): 'drift' | 'pending' | 'clean' | undefined {
  if (scan.plan !== plan || scan.environment !== environment || scan.lines?.includes(line) === false) return undefined;
  const records = scan.records.filter(({ member, address }) => (isStack ? member : address.split('[')[0]) === line);
  if (records.some(isUnread)) return undefined;
  const { status } = records.find(({ address }) => (isStack ? address === name : address.endsWith(`:${name}"]`))) ?? {};
  if (status === 'pending') return status;
  return status === 'drifted' || status === 'missing' ? 'drift' : 'clean';
}

export function createDriftOracle(
  repository: Repository,
  initial: Resources,
  seen: Record<string, number>,
): DriftOracle {
  const target = watchTarget(repository, initial);
  /** Counts the pieces of work and the edits. */
  let moment = 0;
  /** By run, the moment before its first piece of work. */
  const began = new Map<string, number>();
  /** By resource, the last moments at which it had an edit, or may have had one, and at which it had none. */
  const [lastEdited, lastRight] = [new Map<string, number>(), new Map<string, number>()];
  const findings = new Map<string, Finding>();
  /** Resources that have had a finding, and those among them that a complete scan has since read without an edit. */
  const [everFound, cleared] = [new Set<string>(), new Set<string>()];
  const acceptedLines = new Set<string>();
  /** By digest of a Repair checkbox: the resources that its row listed. */
  const promises = new Map<string, string[]>();
  /** By run: a resource that its repair promised and left. */
  const unkept = new Map<string, string>();
  let rows: readonly ShownRow[] | undefined;

  function count(what: string): void {
    seen[what] = (seen[what] ?? 0) + 1;
  }

  const isAccepted = ({ environment, line }: Subject): boolean => acceptedLines.has(`${environment} ${line}`);

  function look(): void {
    moment += 1;
    for (const key of target.keys()) {
      const standing = target.standingOf(key);
      if (standing !== 'edited') lastRight.set(key, moment);
      if (standing !== 'as applied') lastEdited.set(key, moment);
      if (standing !== 'as applied') cleared.delete(key);
      if (standing !== 'edited' && findings.delete(key)) count(`finding ended ${standing}`);
    }
  }

  function open(): Subject[] {
    look();
    return subjectsOf(repository).filter((subject) => findings.has(subject.key) && !isAccepted(subject));
  }

  const note = ({ key }: Subject, more: Finding): void => void findings.set(key, { ...findings.get(key), ...more });

  const rowListing = (subject: Subject): ShownRow | undefined => rows?.find((row) => itemOf(subject, row));

  function judgeState(subject: Subject): void {
    if (rows?.some((row) => isRowOf(subject, row) && row.state === 'In sync'))
      throw new Violation('false-in-sync', `the row of ${subject.key} is in sync, but the edit is still there`);
  }

  function judgeListing(subject: Subject): void {
    const { key, isSet } = subject;
    if (findings.get(key)?.isPending) return;
    const row = rowListing(subject);
    if (!row) throw new Violation('finding-lost', `the dashboard does not list ${key}, which still holds its edit`);
    if (findings.get(key)?.hadBox && isSet && row.state !== 'Deploying' && row.boxes.length === 0)
      throw new Violation('checkbox-lost', `the row of ${key} has lost its checkbox, but the edit is still there`);
  }

  function judgeScan(subject: Subject, scan: Scan): void {
    const { key } = subject;
    const verdict = verdictOn(subject, scan);
    const start = began.get(scan.run) ?? moment;
    const wasEdited = (lastRight.get(key) ?? moment) < start;
    const wasBack = everFound.has(key) && (lastEdited.get(key) ?? moment) < start;
    const finding = wasEdited ? findings.get(key) : undefined;
    if (finding) count(verdict ? 'finding scanned again' : 'finding not read');
    if (finding?.mayBePending && verdict === 'pending') finding.isPending = true;
    else if (finding && verdict && verdict !== 'drift')
      throw new Violation('finding-lost', `a scan no longer reports ${key}, which still holds its edit`);
    if (wasBack && verdict === 'drift') throw new Violation('finding-stays', `a scan reports ${key}, which is back`);
    if (wasBack && verdict === 'clean' && !scan.records.some(isUnread)) cleared.add(key);
    if (!wasEdited || verdict !== 'drift' || findings.has(key)) return;
    findings.set(key, {});
    everFound.add(key);
    if (!subject.isSet) count('finding that no apply reverts');
    count(subject.isStack ? 'finding in a stack' : 'finding in a line');
  }

  function judgeRepair(row: ShownRow): void {
    const listed = subjectsOf(repository).filter((subject) => itemOf(subject, row)?.isPending === false);
    const { digest } = row.boxes.find(({ box }) => box === 'repair') ?? {};
    if (digest !== undefined)
      promises.set(
        digest,
        listed.filter((one) => one.isSet && !isAccepted(one)).map(({ key }) => key),
      );
    const revertible =
      row.drifted.filter(({ isPending }) => !isPending).length - listed.filter(({ isSet }) => !isSet).length;
    if ((row.promises ?? 0) > revertible)
      throw new Violation('repair-false', `Repair promises ${row.promises} resources, but would revert ${revertible}`);
    if (row.repairedBy === undefined) return;
    count('repair shown');
    for (const [run, key] of unkept)
      if (run.startsWith(row.repairedBy))
        throw new Violation('repair-false', `the dashboard says "Drift repaired", but the repair left ${key} edited`);
  }

  return {
    worked(actor, resources) {
      look();
      if (actor && !began.has(actor.run)) began.set(actor.run, moment);
      target.worked(actor, resources);
      look();
    },
    edited(resources) {
      look();
      target.edited(resources);
      look();
    },
    accepted: (environment, line) => void acceptedLines.add(`${environment} ${line}`),
    reported({ actor, report: { dashboardRequest, status } }) {
      for (const subject of actor.does === 'read' ? [] : open()) {
        if (subject.environment !== actor.environment) continue;
        count(`finding outlives a run ${status}`);
        if (actor.does === 'undo') note(subject, { mayBePending: true });
      }
      const promised = dashboardRequest?.box === 'repair' ? promises.get(dashboardRequest.digest) : undefined;
      const left = promised?.find((key) => (lastRight.get(key) ?? 0) < (began.get(actor.run) ?? 0));
      if (left === undefined) unkept.delete(actor.run);
      else unkept.set(actor.run, left);
    },
    scanned(scan) {
      look();
      for (const subject of subjectsOf(repository)) if (!isAccepted(subject)) judgeScan(subject, scan);
    },
    shown(latest) {
      rows = latest;
      rows.forEach(judgeRepair);
      for (const subject of open()) {
        judgeState(subject);
        if (rowListing(subject)?.boxes.length) note(subject, { hadBox: true });
      }
    },
    settled() {
      if (!rows) return;
      for (const subject of open()) {
        judgeState(subject);
        judgeListing(subject);
      }
      for (const subject of subjectsOf(repository).filter(({ key }) => cleared.has(key))) {
        // The row of a line's former id takes no scan until the release that renames it has ended.
        if (rows.some((row) => row.state !== 'Deploying' && itemOf(subject, row)))
          throw new Violation('finding-stays', `the dashboard lists ${subject.key}, which a scan found to be back`);
        count('finding gone');
      }
    },
    excuses: (key) =>
      lastEdited.has(key) || subjectsOf(repository).some((subject) => subject.key === key && isAccepted(subject)),
  };
}
