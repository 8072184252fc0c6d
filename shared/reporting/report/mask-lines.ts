import { isDeepStrictEqual } from 'node:util';
import { withoutSecretNames } from '../../engine/inspect/effects.ts';
import { kindPartOf, type LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { ScannedLine, ScannedResource, StackScan } from '../../model/scan/scanned-line.ts';
import type { Redactor } from '../../redact/redactor.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DetailPorts } from '../../store/runs/lines/detail.ts';
import { detachResult, withDetails } from '../../store/runs/lines/line-detail.ts';
import { saveLine } from '../../store/runs/run-store.ts';

type Masking = { readonly redactor: Redactor };

/**
 * Masks a scan result for storage. Effects, addresses and digests are compared exactly and cannot be masked, so a resource whose name contains
 * a secret is dropped (I1).
 */
function maskScan(ports: Masking, { looked, resources, deeds, waits, stack }: ScannedLine): ScannedLine {
  return {
    looked,
    ...(waits === undefined ? {} : { waits }),
    resources: resources.filter((one) => hasSafeName(ports, one)).map((one) => maskResource(ports, one)),
    ...(deeds ? { deeds: withoutSecretNames(ports, deeds) } : {}),
    ...(stack ? { stack: maskStackScan(ports, stack) } : {}),
  };
}

function maskStackScan({ redactor }: Masking, { records, head, ...rest }: StackScan): StackScan {
  const safe = records.filter(({ address }) => !redactor.contains(address));
  const masked = safe.map(({ status, cause, ...record }) => ({
    status,
    ...(cause && { cause }),
    ...redactor.maskJson(record),
  }));
  return { ...rest, records: masked, ...(head ? { head } : {}) };
}

const hasSafeName = ({ redactor }: Masking, { key, address, id }: ScannedResource): boolean =>
  !redactor.contains(key) &&
  !redactor.contains(String((JSON.parse(address) as readonly unknown[])[2])) &&
  (id === undefined || !redactor.contains(id));

function maskResource(
  { redactor }: Masking,
  { key, address, id, effect, drifted, cause, fingerprint, ...shown }: ScannedResource,
): ScannedResource {
  return {
    key,
    address,
    ...redactor.maskJson(shown),
    ...(id === undefined ? {} : { id }),
    ...(drifted ? { drifted } : {}),
    ...(cause && { cause }),
    ...(fingerprint === undefined ? {} : { fingerprint }),
    ...(effect ? { effect } : {}),
  };
}

/**
 * Masks stored line results again, since a line may have finished before another line revealed a secret. Decrypt all secrets first.
 * Idempotent; does not overwrite a line that changed meanwhile. Returns the results with their details.
 */
export async function maskLines(
  ports: Pick<Ports, 'redactor' | 'table'> & DetailPorts,
  lines: readonly RunLine[],
): Promise<RunLine[]> {
  const shown: RunLine[] = [];
  for (const line of await withDetails(ports, lines)) shown.push(await maskLine(ports, line));
  return shown;
}

async function maskLine(ports: Pick<Ports, 'redactor' | 'table'> & DetailPorts, line: RunLine): Promise<RunLine> {
  const change = {
    ...(line.result ? { result: masked(ports, line.result) } : {}),
    ...(line.applied ? { applied: masked(ports, line.applied) } : {}),
  };
  if (isDeepStrictEqual({ ...line, ...change }, line)) return line;
  await saveLine(ports, line, {
    ...(change.result && { result: await detachResult(ports, line, change.result) }),
    ...(change.applied && { applied: await detachResult(ports, line, change.applied) }),
  });
  return { ...line, ...change };
}

/** An output that contains a secret is stored as sensitive (null). */
function masked(ports: Pick<Ports, 'redactor'>, result: LineResult): LineResult {
  const shown = Object.entries(result.outputs).map(([name, value]) => [
    name,
    ports.redactor.contains(String(value)) ? null : value,
  ]);
  return { ...maskedResult(ports, result), outputs: Object.fromEntries(shown) };
}

/**
 * Masks a result except for its outputs, effects and object keys. Effects hold only names and fingerprints and are compared exactly, so a
 * secret that happens to be `create` must not alter them.
 */
export function maskedResult(ports: Pick<Ports, 'redactor'>, result: LineResult): LineResult {
  const {
    outputs,
    problem,
    effects,
    unchangedEffects,
    scanned,
    kind: _kind,
    record: _record,
    detail,
    carried,
    ...rest
  } = result;
  const named = {
    ...(effects ? { effects } : {}),
    ...(unchangedEffects ? { unchangedEffects } : {}),
    ...(scanned ? { scanned: maskScan(ports, scanned) } : {}),
    ...kindPartOf(result),
    ...(detail ? { detail } : {}),
    ...(carried ? { carried } : {}),
  };
  return {
    ...ports.redactor.maskJson(rest),
    outputs,
    ...named,
    ...(problem ? { problem: maskProblem(ports, problem) } : {}),
  };
}
