import type { Advice } from '../../../errors/advice.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { formatUtc } from '../labels.ts';

/** Describes a recovery: its source receipt, each line's result and anything skipped. */
export function recoveryItems({ recovery }: RunReport): Advice {
  if (!recovery) return [];
  const { from, skipped, lines, head, lease, dry } = recovery;
  const verbs = {
    restore: dry ? 'would be restored' : 'restored',
    keep: 'unchanged',
    lost: 'not restored (corrupt, and not in any receipt)',
  } as const;
  return [
    `from the receipt of run ${from.run} (${formatUtc(from.at)}); later runs use a fence above ${from.fence}`,
    ...skipped.map(({ version, at, why }) => `skipped receipt version ${version} (${formatUtc(at)}): ${why}`),
    ...(lease ? [`damaged lease ${dry ? 'would be replaced' : 'replaced'}`] : []),
    ...(head === 'restore' ? [`scope head ${verbs.restore}`] : []),
    ...lines.map(
      ({ line, does, resources }) =>
        `line ${line} ${verbs[does]}${resources.length > 0 ? `: ${resources.join(', ')}` : ''}`,
    ),
    ...lines.flatMap(({ foreign }) => foreign.map(({ label, owner }) => `${label} skipped: it belongs to ${owner}`)),
    ...(dry && (lease || head === 'restore' || lines.some(({ does }) => does === 'restore'))
      ? [{ verb: 'recover', flags: { yes: true }, when: 'Nothing was changed yet. To restore' } as const]
      : []),
  ];
}
