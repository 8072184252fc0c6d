import { rulesIn, subjectsIn } from '../../approvals/rules/apply-rules.ts';
import { addressOfEntry, firstAction, lineFacts, opsOf } from '../../approvals/rules/line-facts.ts';
import { matchesLine } from '../../approvals/rules/match.ts';
import { readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/files/code-files.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { Binding, Declaration, LineFacts, PlanFacts } from '../../model/approval/plan-facts.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { OptIn } from '../../model/config/rule.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { type Entry, entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import { isValidLedgerLine } from '../../model/ledger/stored-shape.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { type LineSpec, usesToolJob } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import { dashboardRequestOf, selectionOf } from '../../model/run/purpose/purpose.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { declarations, planFacts } from '../../store/approvals/rule-records.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { receiptKey } from '../../store/receipts/chain.ts';
import { receiptCodec } from '../../store/receipts/codec.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { scopePath } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { endsTheRun } from '../plan/load-plan.ts';
import { type DeclaredLine, declare } from './declare.ts';

/** Stores the facts of a plan that needs approval, and what its lines declare, for later releases to compare with. */
export async function recordFacts(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
  { document, digest }: { readonly document: PlanDocument; readonly digest: string },
): Promise<void> {
  if (!run.settings.ruled) return;
  const policy = await policyIfValid(ports, run.repository);
  if (!document.kind) await declarations.store(ports, Object.fromEntries(declareAll(ports, lines)), run.id);
  await planFacts.store(ports, await gatherFacts(ports, run, lines, document, policy ? [policy] : []), run.id, digest);
}

function declareAll(ports: Ports, lines: readonly RunLine[]): Map<string, Declaration> {
  const specs = new Map(lines.map(({ spec }) => [spec.id, spec]));
  return new Map(lines.map(({ spec }) => [spec.id, declare(ports, spec, specs)]));
}

interface Gathering {
  readonly run: Run;
  readonly earlier: EarlierWrites;
  /** Absent in a removal, which does not use the plan file. */
  readonly declared: ReadonlyMap<string, Declaration> | undefined;
  /** Of the plan's resources that Lockkeeper has written. */
  readonly accounts: ReadonlySet<string>;
}

/** @param policies earlier releases are read only for the lines that an `allow` rule of these could match. The first is the one in force. */
export async function gatherFacts(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
  document: PlanDocument,
  policies: readonly Policy[],
): Promise<PlanFacts> {
  const ledger = new Map((await readLedger(ports.table, runScope(run))).map((line) => [line.line, line]));
  const written = [...ledger.values()].flatMap(({ entries }) => entries.filter(writerOf));
  const gathering: Gathering = {
    run,
    earlier: earlierWrites(ports, run),
    declared: document.kind ? undefined : declareAll(ports, lines),
    accounts: new Set(written.map((entry) => accountOf(addressOfEntry(entry)))),
  };
  const planned = new Map(document.lines.map((line) => [line.id, line]));
  // A line can also come from another plan, from the scope that this one takes over, or from outside the selection.
  const isAlone = policies[0]?.plans.length === 1 && !run.settings.predecessor && !selectionOf(run);
  const gathered = await inBatches(lines, async (line): Promise<[string, LineFacts]> => {
    const { spec } = line;
    const [held, effects] = [ledger.get(spec.id), planned.get(spec.id)];
    const facts = lineFacts(run, line, held);
    const allowing = policies
      .flatMap((one) => rulesIn(one, facts.environments))
      .filter(({ verdict }) => verdict === 'allow');
    const subjects = effects ? subjectsIn(ports.registry, document, effects, facts) : [];
    const wanted = subjects.filter((subject) => allowing.some(({ match }) => matchesLine(match, subject)));
    const isPinned = policies
      .slice(0, 1)
      .some((one) => environmentPolicy(one, run.environment).providers?.[spec.adapter]);
    const bindings: Record<string, Binding> = {};
    for (const address of new Set(wanted.map(({ recordedAs }) => recordedAs)))
      bindings[address] = await bindingOf(gathering, spec, held, address, isPinned);
    const first =
      spec.deferred !== undefined &&
      isAlone &&
      firstAction(ports.registry, spec, new Set(planned.keys()), [...ledger.values()]);
    return [spec.id, { ...facts, ...(first && { firstAction: first }), ...(wanted.length > 0 && { bindings }) }];
  });
  return Object.fromEntries(gathered);
}

const accountOf = (address: string): string => JSON.stringify((JSON.parse(address) as unknown[]).slice(0, 2));

async function bindingOf(
  { run, earlier, declared, accounts }: Gathering,
  spec: LineSpec,
  held: LedgerLine | undefined,
  address: string,
  isPinned: boolean,
): Promise<Binding> {
  const now = declared?.get(spec.id);
  const entry = entryAt(held, address, now && spec);
  const receipt = entry && (await earlier.receiptOf(spec.id, entry));
  const isCompared = now && (now.secret.length + now.from.length > 0 || now.code !== undefined);
  const then = isCompared && receipt ? await earlier.declarationIn(receipt, spec) : undefined;
  const own = (held?.entries ?? []).filter(writerOf).map((one) => accountOf(addressOfEntry(one)));
  const isRepair = dashboardRequestOf(run)?.box === 'repair';
  return {
    managed: receipt !== undefined,
    // A stack or command has no provider account: its address says where it runs.
    knownAccount:
      isPinned ||
      accountOf(address).endsWith(',[]]') ||
      (own.length > 0 ? own.includes(accountOf(address)) : accounts.has(accountOf(address))),
    novel: [
      ...(now ? differences(now, then) : entry && !removesAsWritten(entry, spec.id, receipt) ? ['code' as const] : []),
      ...(entry && writerOf(entry) === undefined ? ['adoption' as const] : []),
      ...(isRepair ? ['reconcile' as const] : []),
    ],
  };
}

/** @param spec the line as the plan file has it, whose op must be the entry's. A command's key changes with its text, so any is its entry. */
function entryAt(held: LedgerLine | undefined, address: string, spec: LineSpec | undefined): Entry | undefined {
  const entries = (held?.entries ?? []).filter((entry) => !spec || opsOf(entry).join() === opsOf(spec).join());
  const exact = entries.find((entry) => addressOfEntry(entry) === address);
  return exact ?? (spec && entries.findLast((entry) => traitsOfKind(entry).isOpaque && !entry.orphan));
}

/** A removal runs the stack's last commit, or the requests in the ledger. A release without changes can have replaced either. */
function removesAsWritten(entry: Entry, line: string, receipt: Receipt | undefined): boolean {
  const then = entryOf(
    receipt?.ledger.find((one) => one.line === line),
    entry,
  );
  const codeOf = (held: Entry): string =>
    canonicalJson([describeEntry(held).removalCode ?? null, held.recall ?? null, held.provider]);
  return then ? codeOf(then) === codeOf(entry) : !traitsOfKind(entry).runsFiles;
}

function differences(now: Declaration, then: Declaration | undefined): OptIn[] {
  // mutation-point: rules.references
  const references = (['secret', 'from'] as const).filter((kind) =>
    now[kind].some((one) => !then?.[kind].includes(one)),
  );
  const isSameCode = now.code === undefined || (now.code !== null && now.code === then?.code);
  return isSameCode ? references : [...references, 'code'];
}

interface EarlierWrites {
  /** The receipt of the release that last wrote the entry, if it did so through this line. */
  receiptOf(line: string, entry: Entry): Promise<Receipt | undefined>;
  /** What the line declared in that release. Undefined if that can no longer be told. */
  declarationIn(receipt: Receipt, line: LineSpec): Promise<Declaration | undefined>;
}

/**
 * Finds the release that last wrote a resource. Rules compare with that one, not with the latest: a release without changes needs no
 * approval, so it could rename a line or edit its code unseen.
 */
function earlierWrites(ports: Ports, run: Run): EarlierWrites {
  const receipts = remembered((writer) => receiptsOfRun(ports, run, writer));
  const stored = remembered((writer) => declarations.read(ports, writer));
  const plans = remembered((commit) => unlessGone(readPlanLines(ports, { ...run, commit, plan: committed(run) })));
  const files = remembered((commit) =>
    unlessGone(
      ports.codeHost
        .archive(run.repository, commit, undefined, run.request.options.worktree)
        .then((archive) => codeFilesIn(ports, run, archive).digestOf),
    ),
  );

  /** For a release that ran without rules, or whose record has expired. */
  async function declareAgain({ commit, plan }: Receipt, spec: LineSpec): Promise<Declaration | undefined> {
    const then = await plans(commit);
    const line = then?.hash === plan.hash ? then?.lines.find(({ id }) => id === spec.id) : undefined;
    if (!then || !line) return undefined;
    // The archive of a local run's own commit is the working tree as it is now.
    const hasFiles = usesToolJob(spec) && !(modeOf(ports).readsCheckout && commit === run.commit);
    const code = hasFiles
      ? (await files(commit))?.({ ...spec, adapter: line.adapter, op: line.op, params: line.params })
      : {};
    return declare(
      ports,
      { ...line, ...code },
      new Map<string, DeclaredLine>(then.lines.map((past) => [past.id, past])),
    );
  }

  return {
    async receiptOf(line, entry) {
      const writer = writerOf(entry);
      return writer === undefined ? undefined : (await receipts(writer)).find((receipt) => wrote(receipt, line, entry));
    },
    async declarationIn(receipt, line) {
      const all = (await stored(receipt.run)) ?? {};
      return Object.hasOwn(all, line.id) ? all[line.id] : declareAgain(receipt, line);
    },
  };
}

const committed = ({ plan: { name, path } }: Run): Run['plan'] => ({ name, path });

function wrote({ ledger, lines }: Receipt, id: string, entry: Entry): boolean {
  const shown = lines.find((line) => line.id === id);
  const then = entryOf(
    ledger.find(({ line }) => line === id),
    entry,
  );
  // mutation-point: rules.written-by-line
  return then?.op === entry.op && shown !== undefined && (shown.status !== 'unchanged' || shown.earlier !== undefined);
}

/** A run has a receipt for each round that it finalized. */
async function receiptsOfRun({ objects }: Ports, run: Run, writer: string): Promise<Receipt[]> {
  const prefix = receiptKey(scopePath(runAddress(run)), writer, 0).replace(/0\.json$/, '');
  const keys = new Set((await objects.list(prefix)).versions.map(({ key }) => key));
  const found = await Promise.all([...keys].map((key) => objects.get(key)));
  return found.flatMap((stored) => (stored ? unlessDamaged(stored.body) : []));
}

function unlessDamaged(body: string): Receipt[] {
  try {
    const stored = JSON.parse(body);
    return stored.ledger.every(isValidLedgerLine) && Array.isArray(stored.lines) ? [receiptCodec.decode(stored)] : [];
  } catch {
    return [];
  }
}

/** An outage is thrown, so that the step is repeated. */
async function unlessGone<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof LockkeeperError && (endsTheRun(error.problem) || error.code === 'PROVIDER_NOT_FOUND'))
      return undefined;
    throw error;
  }
}

function remembered<T>(read: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const known = new Map<string, Promise<T>>();
  return (key) => known.get(key) ?? (known.set(key, read(key)).get(key) as Promise<T>);
}
