import { createHash } from 'node:crypto';
import { fingerprint } from '../../../../shared/secrets/fingerprint.ts';
import type { Sent } from '../observed-harness.ts';
import type { Observations } from '../state.ts';

/**
 * An outside change is overwritten only after a reconcile or an approved adoption. It is detected by comparing the old value with the entry's
 * recorded and expected fingerprints.
 */
export function editsOverwritten(stage: Observations): string[] {
  const { fingerprint: key } = stage.harness.world().keys;
  const known = (one: Sent): boolean => {
    const { entry, from } = one;
    // An unrecorded create or our own last write is not an outside change.
    if (entry?.createdBy === 'intent' || from === lastSent(stage, one)?.value) return true;
    const found = fingerprint(
      key,
      createHash('sha256')
        .update(from ?? '')
        .digest('hex'),
    ).mac;
    return [entry?.fingerprint, entry?.expectedFingerprint, entry?.original?.of].some((one) => one?.mac === found);
  };
  const overwritten = stage.sent.filter(
    (one) =>
      one.method === 'PATCH' &&
      one.done &&
      one.run.kind === 'apply' &&
      !one.run.request.options.reconcile &&
      !known(one),
  );
  return overwritten.map(
    (one) =>
      `Outside change: run ${one.run.id} wrote ${one.name}=${one.value} over ${one.from}, which nobody had recorded`,
  );
}

const lastSent = ({ sent }: Observations, one: Sent): Sent | undefined =>
  sent.slice(0, sent.indexOf(one)).findLast(({ id, done }) => id === one.id && done);
