import { sha256 } from '../../json/sha256.ts';
import type { Repository } from '../../ports/code-host.ts';
import { linkedComment } from '../../render/github/console-links.ts';
import { consolePage, type InConsole, inConsole, pageLink } from '../../render/text/console-page.ts';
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
  ports: Pick<Ports, 'codeHost' | 'consoleUrl'>,
  { repository, number }: { readonly repository: Repository; readonly number: number },
  requests: readonly DashboardRequest[],
): Promise<void> {
  const reportable = requests.filter(({ say, by }) => say !== undefined && by?.type === 'User');
  for (const [key, theirs] of Map.groupBy(reportable, commentKey)) {
    if (theirs.every((request) => request.notified)) continue;
    const marker = `<!-- lockkeeper ticks: ${key} -->`;
    const at = inConsole(ports, repository);
    const body = linkedComment(`${marker}\n${linesOf(theirs, at)}\n`, at);
    await ports.codeHost.channels?.upsertComment(repository, number, marker, body);
  }
}

const commentKey = ({ by, at }: DashboardRequest): string =>
  sha256(JSON.stringify([by?.login, Math.floor(Date.parse(at) / batchWindowMs)])).slice(0, 16);

function linesOf(requests: readonly DashboardRequest[], at: InConsole): string {
  const resultOf = ({ say, started }: DashboardRequest): string =>
    `${say}${started === undefined ? '' : pageLink(consolePage(at, started), ' ')}`;
  const oldest = requests.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.no - b.no);
  const [first, ...others] = oldest.slice(-maxResultsPerComment);
  const left = requests.length > maxResultsPerComment ? [`and ${requests.length - maxResultsPerComment} earlier`] : [];
  return [`@${first?.by?.login}: ${first && resultOf(first)}`, ...others.map(resultOf), ...left]
    .map((line) => `- ${line}`)
    .join('\n');
}
