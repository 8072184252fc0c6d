/** What a Helm release or a set of manifests adds to a stack's line and job. */
import type { ClusterLimits } from '../config/cluster-limits.ts';

/** The text of a kubeconfig, which only the job validates, or an EKS cluster that the policy's role signs in to. */
export type ClusterAccess =
  { readonly kubeconfig: string } | { readonly eks: { readonly cluster: string; readonly region: string } };

/** `folder` is relative to the repository root. `repository` is an HTTP(S) URL, and `oci` starts with `oci://`. */
export type ChartSource =
  | { readonly folder: string }
  | { readonly repository: string; readonly name: string; readonly version: string }
  | { readonly oci: string; readonly version: string };

/** From the plan file. A chart's values are the stack's `variables`, and its values files the root's `varFiles`. */
export interface ClusterLine {
  /** Absent only while the line waits for it, and so never in a job. */
  readonly access?: ClusterAccess;
  /** The address of the secret that holds the kubeconfig. A removal reads it again, in case it was rotated. */
  readonly secret?: string;
  readonly namespace: string;
  /** The release's name, or that of the manifests' inventory. */
  readonly name: string;
  /** Helm only. */
  readonly chart?: ChartSource;
  /** Manifests only: a file, a folder or a kustomization's folder, relative to the repository root. */
  readonly manifests?: string;
  /** How long to wait for readiness, or for deleted objects to go. */
  readonly timeoutMs: number;
  /** Whether an apply waits for readiness. */
  readonly waits: boolean;
  readonly createsNamespace: boolean;
  readonly deletesCrds: boolean;
  /** Absent: volumes are deleted unless the environment is protected. */
  readonly deletesVolumes?: boolean;
  /** The line may take over a release or objects that exist. */
  readonly adopts: boolean;
  /** By `<kind>/<name>`, the paths that the line sets only until they have a value. */
  readonly controllerFields?: Readonly<Record<string, readonly string[]>>;
}

/** The line with what the policy and the run add. */
export interface ClusterWork extends ClusterLine {
  readonly access: ClusterAccess;
  readonly deletesVolumes: boolean;
  readonly isProtected: boolean;
  /** Images and replica counts are shown, besides what `show` lists. */
  readonly showsWorkloads?: true;
  readonly limits?: ClusterLimits;
  /** The run may overwrite edits to the fields that the line sets. */
  readonly reconciles: boolean;
  /** The policy's `drift.ignore` rules for the line. An edit that they cover does not block it. */
  readonly ignores?: readonly { readonly resource?: string; readonly path?: string; readonly reason: string }[];
  /** The line returns to, or is compared with, an earlier release: no hook or Job may run. */
  readonly rollsBack?: true;
  /** The removal undoes a run, so it keeps what that run only took over. */
  readonly undoes?: true;
  /** An `adopt` command started the run, which has not adopted anything yet. */
  readonly mustAdopt?: true;
  /** The line has written to the cluster before. Its last revision, as far as the ledger knows it. */
  readonly recorded?: { readonly lineage?: string; readonly serial?: number };
}

/** An object that a removal leaves in the cluster. `reason` completes "kept because …". */
export interface KeptObject {
  readonly address: string;
  readonly reason: string;
}

/** An object, or its fields, that an apply takes over. `from` names the former owner or field managers. */
export interface TakenObject {
  readonly address: string;
  readonly from: string;
  /** The paths that the apply removes from it. */
  readonly removed: readonly string[];
}

/** A Helm hook that the apply or removal runs, or that differs from the last release's. */
export interface Hook {
  readonly address: string;
  /** Those at which it runs now, such as `pre-upgrade`. */
  readonly events: readonly string[];
  /** For people to read, such as `new` or `changed: data.sql`. */
  readonly change?: string;
}

/** A Helm hook that is new, changed or removed since the last release. Rules check it, although the plan does not list it as a change. */
export interface HookChange {
  readonly address: string;
  readonly action: 'create' | 'update';
  /** Empty if the hook is new or has left the chart, or if too many of its attributes differ. */
  readonly paths: readonly string[];
}

/** Starts the name of a manifests line's variable that is an entry of its `images`. */
export const imagePrefix = 'image:';
