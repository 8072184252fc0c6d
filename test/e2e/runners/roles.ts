/** Runners whose database has had `lockkeeper state init`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import pg from 'pg';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import type { RoleSide } from '../../../shared/table/side.ts';
import type { JobOptions, Runners } from './runners.ts';

interface Secrets extends Record<string, string> {
  readonly LOCKKEEPER_STATE_URL: string;
  readonly LOCKKEEPER_STATE_KEY: string;
}

export interface Roles {
  /** The administrator's clone. */
  readonly folder: string;
  init(flags?: string, variables?: JobOptions['variables']): Promise<CommandResult>;
  fileOf(side: RoleSide): string;
  secretsOf(side: RoleSide): Secrets;
  /** What a job has instead, if it has only the review role. */
  reviewVariables(): NonNullable<JobOptions['variables']>;
  /** Runs a command with a role's secrets, and approves its plan if it asks. */
  as(side: RoleSide, line: string, options?: JobOptions): Promise<CommandResult>;
}

export function rolesOf({ clone, run }: Runners): Roles {
  const folder = clone();
  const fileOf = (side: RoleSide): string => join(folder, '.lockkeeper/state-secrets', `${side}.env`);
  const secretsOf = (side: RoleSide): Secrets => parseEnv(readFileSync(fileOf(side), 'utf8')) as Secrets;
  return {
    folder,
    fileOf,
    secretsOf,
    reviewVariables: () => ({
      LOCKKEEPER_STATE: readFileSync(join(folder, '.lockkeeper/state-secrets/review.secret'), 'utf8').trim(),
      LOCKKEEPER_STATE_URL: undefined,
      LOCKKEEPER_STATE_KEY: undefined,
    }),
    init: (flags = '', variables = {}) => run(`state init ${flags}`.trim(), { folder, variables }),
    as: (side, line, options) => runApproved(run, line, { ...options, variables: secretsOf(side) }),
  };
}

export async function runApproved(run: Runners['run'], line: string, options?: JobOptions): Promise<CommandResult> {
  const result = await run(line, options);
  return result.report?.status === 'awaiting'
    ? run(`approve ${result.report.approvalRequest?.digest}`, options)
    : result;
}

export const failureOf = (command: Promise<CommandResult>): Promise<Problem | undefined> =>
  command.then(({ problem }) => problem, problemOf);

/** Runs SQL with a role's own login, and returns the last statement's rows. */
export async function sqlAs<Row>(url: string, text: string): Promise<Row[]> {
  const client = new pg.Client({ connectionString: url, ssl: false });
  await client.connect();
  try {
    return [await client.query(text)].flat().at(-1)?.rows as Row[];
  } finally {
    await client.end();
  }
}
