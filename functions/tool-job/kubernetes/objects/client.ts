import { type Kinds, locateObjects, parseKinds } from '../../../../shared/iac/kubernetes/kinds.ts';
import { type KubeObject, listAt } from '../../../../shared/iac/kubernetes/object.ts';
import { publicNames, secretFiles, secretValues } from '../../../../shared/iac/kubernetes/secret-data.ts';
import { connectionProblem } from '../../../../shared/iac/kubernetes/server-errors.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { ToolFailureCause } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { ProcessOutput, RunTool, ToolCall } from '../../process/run-tool.ts';
import { endedEarly } from '../../stack/ended-early.ts';
import { type DirectReads, noDirectReads } from '../access/direct-reads.ts';
import type { ServerAccess } from '../access/sign-in.ts';

type CallOptions = Pick<ToolCall, 'input' | 'readsBack'>;

/** Runs kubectl against one cluster. Every method throws `ToolFailed` if the job ends or kubectl is missing. */
export interface Kubectl {
  /** Returns the output whatever the exit status, and logs nothing. */
  call(args: readonly string[], options?: CallOptions): Promise<ProcessOutput>;
  /** Gets a path of the API, such as `/version`. */
  raw(path: string): Promise<ProcessOutput>;
  /** Logs a failed call's stderr and returns the error to throw. @param what such as "read the objects". */
  failure(what: string, output: Pick<ProcessOutput, 'stderr'>): ToolFailed;
  /** The kinds that the cluster serves. Read once. */
  kinds(): Promise<Kinds>;
  /** Call this after creating CRDs. */
  forgetKinds(): void;
  /** See `locateObjects`. Addresses, limits and plans need located objects. */
  locate(objects: readonly KubeObject[], namespace: string): Promise<KubeObject[]>;
  /** Masks the data of the Secrets among the objects in the job's output. */
  hideSecrets(objects: Iterable<KubeObject>): void;
  readonly direct: DirectReads;
  readonly log: ToolLog;
}

/** @param cause of the failures that are not about the connection. */
export function createKubectl(
  run: RunTool,
  log: ToolLog,
  cause: ToolFailureCause = 'plan-failed',
  { direct, serverPath }: ServerAccess = { direct: noDirectReads, serverPath: '' },
): Kubectl {
  let known: Promise<Kinds> | undefined;

  async function call(args: readonly string[], options: CallOptions = {}): Promise<ProcessOutput> {
    const end = await run({ program: 'kubectl', args, ...options });
    if (end.end !== 'exited') throw endedEarly(end.end, `kubectl ${args[0]}`, {});
    return end;
  }

  function failure(what: string, { stderr }: Pick<ProcessOutput, 'stderr'>): ToolFailed {
    log.append(stderr);
    // These causes promise that nothing was written.
    const problem = cause === 'plan-failed' ? connectionProblem(stderr) : undefined;
    return new ToolFailed({ cause: problem ?? cause, message: `kubectl could not ${what}.` });
  }

  async function readKinds(): Promise<Kinds> {
    const output = await call(['api-resources', '--no-headers']);
    const kinds = parseKinds(output.stdout.toString());
    // kubectl also fails if only one aggregated API is down, as a metrics server often is.
    if (!kinds.has('Namespace')) throw failure('list the kinds that the cluster serves', output);
    return kinds;
  }

  function kinds(): Promise<Kinds> {
    known ??= readKinds();
    return known;
  }

  return {
    call,
    // With `--raw`, kubectl leaves out the path of the server's URL.
    raw: (path) => call(['get', '--raw', serverPath + path]),
    failure,
    kinds,
    forgetKinds() {
      known = undefined;
    },
    locate: async (objects, namespace) => locateObjects(objects, namespace, await kinds()),
    hideSecrets(objects) {
      const all = [...objects];
      log.addNames(all.flatMap(publicNames));
      log.addSecret(all.map(secretValues));
      log.addSecretFiles(all.flatMap(secretFiles));
    },
    direct,
    log,
  };
}

/** The objects that `--output=json` printed: none, one, or a list. */
export function objectsOf({ stdout }: ProcessOutput): KubeObject[] {
  if (stdout.length === 0) return [];
  const printed = parseJson(stdout) as KubeObject;
  return printed.kind === 'List' ? (listAt(printed, 'items') as KubeObject[]) : [printed];
}
