import { z } from 'zod';
import {
  clusterRefusal,
  isGranted,
  isNamespaceName,
  kindRefusal,
  namespaceOf,
  namespaceRefusal,
  type PlacedObject,
  protectedLabel,
  releaseLocation,
  reservationRefusal,
  systemNamespaces,
} from '../../../../shared/iac/kubernetes/limits.ts';
import { groupOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { tryParseJson } from '../../../../shared/json/json-value.ts';
import type { ClusterLimits } from '../../../../shared/model/config/cluster-limits.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { JobContext } from '../../driver/driver.ts';
import type { RunTool } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { DirectReads } from './direct-reads.ts';
import { type ServerAccess, signIn } from './sign-in.ts';

export type ClusterJob = StackContext & Pick<JobContext, 'runIn' | 'ending'>;

export interface Cluster extends ServerAccess {
  /** Runs `helm` or `kubectl` in the checkout, signed in, and with the line's namespace as the default. */
  readonly run: RunTool;
  /** The UID of the `kube-system` namespace. */
  readonly uid: string;
  /** The line's `StateFacts.location`. */
  readonly location: string;
  /**
   * Call it with everything that the job would write or delete, before the first dry run or write.
   * @throws ToolFailed `policy-denied`
   */
  checkLimits(objects: readonly PlacedObject[]): Promise<void>;
  /** In a protected environment, labels the namespaces that were checked. Call it after an apply, even a failed one. */
  labelNamespaces(): Promise<void>;
}

interface Session extends Pick<Cluster, 'run' | 'direct' | 'uid'> {
  readonly job: ClusterJob;
  readonly line: ClusterWork;
  readonly limits: ClusterLimits;
  /** The cluster's URL, ARN and UID. */
  readonly names: readonly string[];
  readonly known: Map<string, NamespaceFacts>;
  readonly used: Set<string>;
}

/**
 * Signs in to the line's cluster, and checks it and the line's namespace against the policy. Call it once per job.
 * A removal is checked only if it has something to delete, so that a line which was refused can still be removed.
 * @throws ToolFailed `bad-credentials`, `unreachable`, `policy-denied`
 */
export async function openCluster(job: ClusterJob): Promise<Cluster> {
  const { cluster: line, destroys } = job.work;
  if (!line) throw new ToolFailed({ cause: 'bad-credentials', message: 'The line has no kubeconfig.' });
  const { limits = { environment: line.isProtected ? 'production' : 'preview' } } = line;
  const { run, direct, serverPath, names } = await signIn(job, line);
  // Unless the policy lists a UID, which only the cluster can tell, a server that it does not allow gets no request.
  if (!destroys && limits.clusters?.every((one) => one.includes(':'))) deny(job, clusterRefusal(limits, names));
  const first = [...new Set(['kube-system', line.namespace])].filter(isNamespaceName);
  const known = await readNamespaces({ run, direct }, job.log, first);
  const uid = known.get('kube-system')?.uid;
  if (uid === undefined) throw unreadable('kube-system', 'whose UID identifies the cluster');
  const session = { job, line, limits, run, direct, uid, names: [...names, uid], known, used: new Set<string>() };
  if (!destroys) await checkLimits(session, []);
  return {
    run,
    direct,
    serverPath,
    uid,
    location: releaseLocation(uid, line.namespace, line.name),
    checkLimits: async (objects) => (objects.length === 0 ? undefined : checkLimits(session, objects)),
    labelNamespaces: () => labelNamespaces(session),
  };
}

function deny({ log }: ClusterJob, refusal: string | undefined): void {
  if (refusal !== undefined) throw new ToolFailed({ cause: 'policy-denied', message: log.mask(refusal) });
}

const unreadable = (namespace: string, why: string): ToolFailed =>
  new ToolFailed({
    cause: 'bad-credentials',
    message: `The credentials cannot read the namespace ${namespace}, ${why}. Allow them \`get\` on \`namespaces\`; a Role in ${namespace} is enough.`,
  });

async function checkLimits(session: Session, objects: readonly PlacedObject[]): Promise<void> {
  const { job, line, limits, uid, names, known, used } = session;
  const namespaces = [...new Set([line.namespace, ...objects.flatMap((one) => namespaceOf(one) ?? [])])];
  const refuse = (namespace: string, refusal: string | undefined): void => {
    const user = namespace === line.namespace ? undefined : objects.find((one) => namespaceOf(one) === namespace);
    deny(job, refusal && user ? `${user.kind} ${user.name}: ${refusal}` : refusal);
  };
  deny(job, clusterRefusal(limits, names));
  for (const namespace of namespaces) refuse(namespace, namespaceRefusal(limits, namespace));
  for (const object of objects) deny(job, kindRefusal(limits, object, line.namespace));
  for (const namespace of namespaces) used.add(namespace);
  const guarded = line.isProtected ? [] : namespaces.filter((one) => !isGranted(limits, one));
  const unread = guarded.filter((one) => !known.has(one) && isNamespaceName(one));
  if (unread.length > 0)
    for (const [name, facts] of await readNamespaces(session, job.log, unread)) known.set(name, facts);
  for (const namespace of guarded) {
    const { isLabelled = false, isForbidden } = known.get(namespace) ?? {};
    refuse(namespace, reservationRefusal(limits, namespace, { uid, isLabelled }));
    if (isForbidden) throw unreadable(job.log.mask(namespace), 'which a protected environment may use');
  }
}

/** The label is a second defence beside the ledger and the policy, so a release goes on without it. */
async function labelNamespaces({ job, line, run, known, used }: Session): Promise<void> {
  const bare = [...used].filter(
    (one) => isNamespaceName(one) && !systemNamespaces.includes(one) && !known.get(one)?.isLabelled,
  );
  if (!line.isProtected || job.work.destroys || bare.length === 0) return;
  const args = ['label', 'namespaces', ...bare, `${protectedLabel}=true`, '--overwrite'];
  const exit = await run({ program: 'kubectl', args: [...args, '--field-manager=lockkeeper-label'], readsBack: true });
  // A failed apply may not have created its namespace.
  if (exit.end === 'exited' && (exit.exit === 0 || /^(?:Error from server \(NotFound\).*\n?)+$/.test(exit.stderr)))
    return;
  const message = `Could not mark the release’s namespaces as protected, so other repositories’ previews are not kept out. Run \`kubectl ${args.join(' ')}\`.`;
  job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
}

/** @throws ToolFailed `policy-denied` */
export const checkObjects = (cluster: Pick<Cluster, 'checkLimits'>, objects: readonly KubeObject[]): Promise<void> =>
  cluster.checkLimits(
    objects.map(({ apiVersion, kind, metadata: { name, namespace } }) => ({
      group: groupOf({ apiVersion }),
      kind,
      name,
      namespace,
    })),
  );

interface NamespaceFacts {
  /** Absent if the namespace does not exist, or cannot be read. */
  readonly uid?: string | undefined;
  readonly isLabelled: boolean;
  readonly isForbidden: boolean;
}

const namespace = z.object({
  metadata: z.object({ name: z.string(), uid: z.string(), labels: z.record(z.string(), z.string()).optional() }),
});
const answer = z.union([z.object({ items: z.array(namespace) }), namespace.transform((item) => ({ items: [item] }))]);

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
async function readNamespaces(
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
  if (exit.exit === 0 || (errors.length === 0 && [...facts.values()].some((fact) => fact.isForbidden))) return facts;
  log.append(exit.stderr);
  const [, cause, message] = failures.find(([pattern]) => pattern.test(exit.stderr)) as (typeof failures)[number];
  throw new ToolFailed({ cause, message });
}
