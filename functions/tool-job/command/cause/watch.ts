/** Tells why a migration command failed, from what it met while it ran. Nothing is run again. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { calledCommands } from '../../../../shared/engine/migrations/guesses/index.ts';
import { listMigrations } from '../../../../shared/engine/migrations/listing/list.ts';
import { contentOf, fileOf } from '../../../../shared/engine/migrations/model/migration.ts';
import { isDefinite } from '../../../../shared/engine/migrations/model/record.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { FailedMigrations, ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import { maxCandidates, sqlstatePattern } from '../../../../shared/model/schema/postgres-error.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { JobContext } from '../../driver/driver.ts';
import type { ToolExit } from '../../process/run-tool.ts';
import { migrationsOf } from '../history/unrecorded.ts';
import { databaseUrls } from '../schema/urls.ts';
import { hooksFolder, installHooks } from './hooks.ts';
import { hasWords, locate, onStack } from './locate.ts';
import { isDuplicateObject, meaningOf } from './meanings.ts';
import { printedReport } from './printed.ts';
import { readReport, type SeenError } from './report.ts';
import { describeError, hiddenCode, missingHistory, otherError, serverText } from './wording.ts';

type Job = JobContext<CommandWork>;
type Variables = Readonly<Record<string, string>>;
type Explained = Pick<ToolFailure, 'message' | 'postgres'>;

interface CauseWatch {
  /** The command's whole environment. */
  readonly environment: Variables;
  /** The job's log, for the command's output. */
  readonly log: ToolLog;
  /** Adds the cause to the message of a command that exited with an error, and the server's text to the log. */
  explain(message: string, end: ToolExit, failed: FailedMigrations | undefined): Promise<Explained>;
}

/** Some tools print the whole migration after its name. */
const keptOutput = 256 * 1024;

export function watchCause(job: Job, tree: SourceTree, environment: Variables): CauseWatch {
  const { work, log } = job;
  if (!work.migrations && !work.connectsTo) return { environment, log, explain: async (message) => ({ message }) };
  const commands = calledCommands(tree, work.root.path, work.command.text);
  let output = '';
  function append(text: string): void {
    output += `${text}\n`;
    if (output.length > 2 * keptOutput) output = output.slice(-keptOutput);
    log.append(text);
  }
  return {
    environment: { ...environment, ...installHooks(job.folder, environment, commands) },
    log: { ...log, append },
    async explain(message, end, failed) {
      const hooked = readReport(join(job.folder, hooksFolder));
      const report = hooked?.error ? hooked : (printedReport(output) ?? hooked);
      const error = report?.error;
      if (error?.message) log.append(serverText(error));
      // With another status, a later step of the command has failed.
      const isLastStep = end.end === 'exited' && (report?.status ?? end.exit) === end.exit;
      const found = error ? explainError(job, tree, error, { output, failed, isLastStep }) : await refusedLogin(job);
      if (found) return { ...found, message: `${message} ${found.message}` };
      if (report?.frames) {
        const paths = work.migrations ? migrationsOf(work, tree).filter(isDefinite).map(fileOf) : [];
        return { message: `${message} ${otherError(onStack(tree, paths, report.frames, realpathSync(job.source)))}` };
      }
      const isHidden = !report && work.migrations && (work.connectsTo || databaseUrls(work).length > 0);
      return { message: isHidden ? `${message} ${hiddenCode}` : message };
    },
  };
}

interface Ending {
  readonly output: string;
  readonly failed: FailedMigrations | undefined;
  readonly isLastStep: boolean;
}

function explainError(job: Job, tree: SourceTree, error: SeenError, { output, failed, isLastStep }: Ending): Explained {
  const { sqlstate, isRaised } = error;
  const atLogin = error.atLogin ?? isLoginError(sqlstate);
  // `init` writes no `migrations` until the repository has one.
  const all = job.work.migrations ? migrationsOf(job.work, tree) : listMigrations(tree, tree.files.keys());
  const recorded = new Set(failed?.recorded);
  const pending = atLogin ? [] : all.filter((file) => isDefinite(file) && !recorded.has(fileOf(file)));
  const located = locate(tree, pending, { ...error, output, source: realpathSync(job.source) });
  const isCause = isLastStep && (isRaised || atLogin || located.length > 0);
  const file = located.length === 1 ? located[0] : undefined;
  const candidates = file || !isCause ? [] : located.length > 0 || !failed ? located : pending.map(fileOf);
  // RAISE can put a row's value in these fields, and dynamic SQL can name a table after one.
  const spelled = (name: string | null | undefined): string | undefined =>
    // mutation-point: command.cause-names
    name && name.length <= 63 && all.some((one) => hasWords(contentOf(tree, fileOf(one)), name)) ? name : undefined;
  const postgres = {
    sqlstate,
    meaning: meaningOf(sqlstate),
    isCause,
    ...definedFields({ file, table: spelled(error.table), column: spelled(error.column) }),
    ...definedFields({ constraint: spelled(error.constraint), name: spelled(quotedObject(error)) }),
    ...(candidates.length > 0 && { candidates: candidates.slice(0, maxCandidates) }),
  };
  const described = describeError(postgres, atLogin ? 'login' : 'statement', candidates);
  const isFirst = failed ? recorded.size === 0 : located.some((path) => path === pending.map(fileOf)[0]);
  const lacksHistory = isCause && isDuplicateObject(sqlstate) && isFirst;
  return { postgres, message: lacksHistory ? `${described} ${missingHistory}` : described };
}

/** Errors of class 42 are about objects and not about rows, and name theirs only in the message. */
const quotedObject = ({ sqlstate, message, table, column, constraint }: SeenError): string | undefined =>
  sqlstate.startsWith('42') && !(table ?? column ?? constraint) ? /"([^"]+)"/.exec(message ?? '')?.[1] : undefined;

const isLoginError = (sqlstate: string): boolean => /^(?:28|3D|53300|57P03)/.test(sqlstate);

/** libpq gives no code for a refused login, so the job tries the line's URL itself. */
async function refusedLogin(job: Job): Promise<Explained | undefined> {
  const [only, ...others] = new Set(databaseUrls(job.work).map(({ url }) => url));
  if (only === undefined || others.length > 0) return undefined;
  // Most jobs need neither the driver nor TLS.
  const [{ readNextTransaction }, { addressFor }] = await Promise.all([
    import('../../../../shared/platform/postgres/read-commits.ts'),
    import('../history/address.ts'),
  ]);
  try {
    await readNextTransaction(addressFor(job, only), job.ending);
    return undefined;
  } catch (error) {
    const { code: sqlstate = '' } = error as NodeJS.ErrnoException;
    if (!sqlstatePattern.test(sqlstate) || !isLoginError(sqlstate)) return undefined;
    const postgres = { sqlstate, meaning: meaningOf(sqlstate), isCause: false };
    return { postgres, message: describeError(postgres, 'own login', []) };
  }
}
