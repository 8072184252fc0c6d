import { withoutSecretNames } from '../../engine/inspect/effects.ts';
import type { ScannedLine, ScannedResource, StackScan } from '../../model/scan/scanned-line.ts';
import type { Redactor } from '../../redact/redactor.ts';

type Masking = { readonly redactor: Redactor };

/**
 * Masks a scan result for storage. Effects, addresses and digests are compared exactly and cannot be masked, so a resource whose name contains
 * a secret is dropped (I1).
 */
export function maskScan(ports: Masking, { looked, resources, deeds, waits, stack }: ScannedLine): ScannedLine {
  return {
    looked,
    ...(waits === undefined ? {} : { waits }),
    resources: resources.filter((one) => hasSafeName(ports, one)).map((one) => maskResource(ports, one)),
    ...(deeds ? { deeds: withoutSecretNames(ports, deeds) } : {}),
    ...(stack ? { stack: maskStackScan(ports, stack) } : {}),
  };
}

function maskStackScan({ redactor }: Masking, { records, head, ...look }: StackScan): StackScan {
  const safe = records.filter(({ address }) => !redactor.contains(address));
  return { ...look, records: safe.map(({ status, ...record }) => ({ status, ...redactor.maskJson(record) })), ...(head ? { head } : {}) };
}

const hasSafeName = ({ redactor }: Masking, { key, address, id }: ScannedResource): boolean =>
  !redactor.contains(key) && !redactor.contains(String((JSON.parse(address) as readonly unknown[])[2])) && (id === undefined || !redactor.contains(id));

function maskResource({ redactor }: Masking, { key, address, id, effect, drifted, fingerprint, ...shown }: ScannedResource): ScannedResource {
  return {
    key,
    address,
    ...redactor.maskJson(shown),
    ...(id === undefined ? {} : { id }),
    ...(drifted ? { drifted } : {}),
    ...(fingerprint === undefined ? {} : { fingerprint }),
    ...(effect ? { effect } : {}),
  };
}
