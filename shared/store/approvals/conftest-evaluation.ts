import { RetryLater } from '../../errors/error.ts';
import type { ConftestPolicy } from '../../model/config/policy.ts';
import type { Finding } from '../../model/iac/conftest-work.ts';
import type { EncryptedArtifact } from '../../model/iac/encrypted-artifact.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { DetailRef } from '../../model/run/lines/job-record.ts';
import { equal, type Key, lacks, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { runPartition } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { runTtl } from '../runs/run-log.ts';

/** The latest evaluation of one plan against one environment's Rego policies. */
export interface Evaluation {
  /** The plan's inputs, kept because later phases replace the lines' results. */
  readonly inputs: DetailRef;
  readonly settings: ConftestPolicy;
  /** The last commit of the default branch that was seen to have the policies whose digest is `tree`. */
  readonly tip: string;
  readonly tree: string;
  readonly findings: readonly Finding[];
  /** Set until the job has added its findings. */
  readonly open?: OpenEvaluation;
}

export interface OpenEvaluation {
  readonly source: EncryptedArtifact;
  readonly stacks: readonly string[];
  readonly job?: ToolRecord;
  /** How many jobs ended without a result. */
  readonly lost: number;
}

export interface StoredEvaluation extends Evaluation {
  readonly version: string;
}

export const evaluationKey = (run: string, digest: string, environment: string): Key => ({
  pk: runPartition(run),
  sk: `CONFTEST#${digest}#${environment}`,
});

export async function readEvaluation(table: Table, key: Key): Promise<StoredEvaluation | undefined> {
  const item = await table.get(key);
  return item && { ...(item['evaluation'] as Evaluation), version: item['version'] as string };
}

/** Replaces the evaluation that has this `version`, or creates the first. @throws RetryLater if another step wrote first. */
export async function saveEvaluation(
  ports: Pick<BasePorts, 'table' | 'ids' | 'clock'>,
  key: Key,
  { version, ...evaluation }: Evaluation & { readonly version: string | undefined },
): Promise<StoredEvaluation> {
  const ttl = runTtl(ports.clock.now());
  const unchanged = version === undefined ? lacks('version') : equal('version', version);
  const saved = await write(ports, key, (next) => ({ put: { format: 1, evaluation, version: next, ttl } }), unchanged);
  if (!saved.won) throw new RetryLater('another step is evaluating the policies', 1);
  return { ...evaluation, version: saved.writeId };
}
