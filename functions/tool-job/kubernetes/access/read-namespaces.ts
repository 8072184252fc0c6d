import { z } from 'zod';
import { protectedLabel } from '../../../../shared/iac/kubernetes/limits.ts';
import { tryParseJson } from '../../../../shared/json/try-parse.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { RunTool } from '../../process/run-tool.ts';
import type { DirectReads } from './direct-reads.ts';

export interface NamespaceFacts {
  /** Absent if the namespace does not exist, or cannot be read. */
  readonly uid?: string | undefined;
  readonly isLabelled: boolean;
  readonly isForbidden: boolean;
}

const namespace = z.object({
  metadata: z.object({ name: z.string(), uid: z.string(), labels: z.record(z.string(), z.string()).optional() }),
});
const answer = z.union([z.object({ items: z.array(namespace) }), namespace.transform((one) => ({ items: [one] }))]);

/** What kubectl prints, with our message. Its own text names the server, so it goes only to the tool output. */
const failures: readonly (readonly [RegExp, 'bad-credentials' | 'unreachable', string])[] = [
  [
    /Unauthorized|must be logged in|provide credentials/,
    'bad-credentials',
    'The cluster rejected the credentials. Renew them, or for EKS give the role an access entry.',
  ],
  [
    /x509: (?!malformed)|failed to verify certificate/,
    'bad-credentials',
    'The cluster’s certificate does not match the kubeconfig. Check `server` and `certificate-authority-data`.',
  ],
  [
    /error loading config|illegal base64|PEM|root certificates|tls: (?:failed|private|found)|x509: |invalid (?:configuration|header)/,
    'bad-credentials',
    'The kubeconfig has an unusable token, certificate or key. Print it with `kubectl config view --minify --flatten`.',
  ],
  [/^/, 'unreachable', 'The cluster does not answer. Check that its API server can be reached from where jobs run.'],
];

function factsOf(names: readonly string[], printed: unknown, stderr = ''): Map<string, NamespaceFacts> {
  const { items = [] } = answer.safeParse(printed).data ?? {};
  return new Map(
    names.map((name) => {
      const { uid, labels = {} } = items.find(({ metadata }) => metadata.name === name)?.metadata ?? {};
      const isForbidden = stderr.includes(`namespaces "${name}" is forbidden`);
      return [name, { uid, isLabelled: protectedLabel in labels, isForbidden }];
    }),
  );
}

/** Reads namespaces, in at most one process. @param names valid names. @throws ToolFailed `bad-credentials`, `unreachable` */
export async function readNamespaces(
  { run, direct }: { readonly run: RunTool; readonly direct: DirectReads },
  log: ToolLog,
  names: readonly string[],
): Promise<Map<string, NamespaceFacts>> {
  const items = await direct.get(
    names.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces', name })),
  );
  if (items) return factsOf(names, { items });
  const args = ['get', 'namespaces', '--ignore-not-found', '--output=json', '--request-timeout=15s', '--', ...names];
  const exit = await run({ program: 'kubectl', args });
  if (exit.end === 'timed-out' || exit.end === 'stopped')
    throw new ToolFailed({ cause: exit.end, message: 'The job ended while it read the cluster. Nothing was changed.' });
  if (exit.end !== 'exited') throw new ToolFailed({ cause: 'tool-missing', message: 'kubectl could not be run.' });
  const facts = factsOf(names, tryParseJson(String(exit.stdout)), exit.stderr);
  // One namespace may be forbidden while the read of another fails, which must not count as "it does not exist".
  const errors = exit.stderr
    .split('\n')
    .filter((line) => line.trim() !== '' && !/" is forbidden|^[EW]\d{4} |^Warn/.test(line));
  if (exit.exit === 0 || (errors.length === 0 && [...facts.values()].some((one) => one.isForbidden))) return facts;
  log.append(exit.stderr);
  const [, cause, message] = failures.find(([pattern]) => pattern.test(exit.stderr)) as (typeof failures)[number];
  throw new ToolFailed({ cause, message });
}
