import { spellReport } from '../../../../shared/advice/report.ts';
import { codedError, type Problem, usageError } from '../../../../shared/errors/error.ts';
import { renderTerminal } from '../../../../shared/render/terminal/terminal.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { validateStoredReport } from '../../../../shared/render/text/validate-report.ts';
import { readReceiptKey } from '../../../../shared/store/ledger/head.ts';
import { type Chain, verifyChain } from '../../../../shared/store/receipts/verify-chain.ts';
import { findRun } from '../../../../shared/store/runs/find-run.ts';
import { type HintFlags, readerOf, type Store, type View } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { LocatedScope } from '../../checkout/release.ts';
import type { Input } from '../../model/input.ts';
import { type CommandHandler, readCommand } from '../command.ts';
import { forEachPlan, plansToRead } from '../release/each-plan.ts';

type ReceiptInput = Input<never, 'run' | 'json' | 'export' | 'since' | 'until'>;

export const receiptCommand: CommandHandler<ReceiptInput> = (input, context) =>
  ((input.export ?? input.since ?? input.until) === undefined ? showReceipt : exportReceipts)(input, context);

const exportReceipts: CommandHandler<ReceiptInput> = async (input, context) => {
  const format = input.export;
  if (format === undefined)
    throw usageError('--since and --until need --export.', 'Add --export jsonl or --export csv.');
  if (input.run !== undefined) throw usageError('A run and --export cannot be combined.', 'Remove one of the two.');
  if (input.json) throw usageError('--json and --export cannot be combined.', 'For JSON, use only --export jsonl.');
  const { exportTrail } = await import('../../audit/export.ts');
  return context.backend.read((state) => exportTrail(state, { ...input, export: format }, context));
};

const showReceipt: CommandHandler<ReceiptInput> = async (input, context) =>
  input.run === undefined
    ? forEachPlan(input, await plansToRead(input, context.backend), (selected) =>
        context.backend.readScope(selected, ({ store }, scope) => latestReceipt(store, scope, selected)),
      )
    : readCommand(receiptOfRun)(input, context);

/** @throws LockkeeperError NOT_FOUND, USAGE, RECEIPT_CORRUPT, RECEIPT_VERSION */
export async function receiptOfRun({ store, repository, run, flags }: View): Promise<CommandResult> {
  const report = await loadRunReport(store, await findRun(store, repository.id, run ?? ''));
  const { environment, scope } = report;
  const reader = readerOf(flags, report);
  return {
    exit: 0,
    document: { environment, scope, receipt: spellReport(report, reader) },
    text: (screen) => renderTerminal(report, { ...screen, listsAll: true, reader }),
  };
}

/** The latest receipt of the scope, with its chain verified. @throws LockkeeperError NOT_FOUND; RECEIPT_CORRUPT, RECEIPT_VERSION. */
export async function latestReceipt(
  store: Store,
  { environment, scope, key, path }: LocatedScope,
  flags: HintFlags,
): Promise<CommandResult> {
  const chain = await verifyChain(store.objects, path, await readReceiptKey(store.table, key));
  if (!chain) {
    const message = `No receipt found: nothing has been applied in ${environment}, scope ${scope}.`;
    throw codedError(
      'NOT_FOUND',
      message,
      { verb: 'list-runs', to: 'find a plan run' },
      { verb: 'receipt', to: 'see its report' },
    );
  }
  const problem = problemOf(chain);
  const { links } = chain;
  const latest = validateStoredReport(chain.latest, 'The newest receipt');
  const reader = readerOf(flags, latest);
  return {
    exit: problem ? 1 : 0,
    ...(problem ? { problem } : {}),
    document: {
      environment,
      scope,
      receipt: spellReport(latest, reader),
      chain: { links, holds: chain.broken === undefined },
    },
    text: (screen) =>
      `${renderTerminal(latest, { ...screen, reader })}${problem ? screen.paint('bad', `! ${problem.message}`) : `${screen.paint('same', '=')} Verified the chain of ${count(links, 'receipt')}.`}\n`,
  };
}

function problemOf({ broken, links }: Chain): Problem | undefined {
  if (broken === undefined) return undefined;
  return { code: 'RECEIPT_CORRUPT', message: `The chain of ${count(links, 'receipt')} is broken: ${broken}.` };
}
