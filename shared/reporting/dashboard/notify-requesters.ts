import { sha256 } from '../../json/sha256.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';

/** A user's results within this window share one comment, to limit notifications. */
const batchWindowMs = 10 * 60_000;
const maxResultsPerComment = 10;

/**
 * Posts request results in a comment that mentions the requester. The comment's marker makes retries safe. Bots are skipped, because they
 * could trigger unlimited comments.
 */
export async function notifyRequesters(
  ports: Pick<Ports, 'codeHost'>,
  { repository, number }: { readonly repository: Repository; readonly number: number },
  requests: readonly DashboardRequest[],
): Promise<void> {
  const reportable = requests.filter(({ say, by }) => say !== undefined && by?.type === 'User');
  for (const [key, theirs] of Map.groupBy(reportable, commentKey)) {
    if (theirs.every((request) => request.notified)) continue;
    const marker = `<!-- lockkeeper ticks: ${key} -->`;
    await ports.codeHost.channels?.upsertComment(repository, number, marker, `${marker}\n${linesOf(theirs)}\n`);
  }
}

const commentKey = ({ by, at }: DashboardRequest): string =>
  sha256(JSON.stringify([by?.login, Math.floor(Date.parse(at) / batchWindowMs)])).slice(0, 16);

function linesOf(requests: readonly DashboardRequest[]): string {
  const oldest = requests.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.no - b.no);
  const [first, ...others] = oldest.slice(-maxResultsPerComment);
  const left = requests.length > maxResultsPerComment ? [`and ${requests.length - maxResultsPerComment} earlier`] : [];
  return [`@${first?.by?.login}: ${first?.say}`, ...others.map(({ say }) => `${say}`), ...left]
    .map((line) => `- ${line}`)
    .join('\n');
}
