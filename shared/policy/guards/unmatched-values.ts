/** Finds a well-formed `type`, `address` or `path` that no effect can have. */

import { matchesGlob, normalizedPath } from '../../text/name-glob.ts';
import { nearest } from '../../text/nearest.ts';
import { globsOverlap, type KnownLine, type OpShape } from './op-shapes.ts';

/** What a value is compared with. */
export interface Candidates {
  readonly environment: string;
  /** The ops and the lines that the rule's earlier keys leave. */
  readonly shapes: readonly OpShape[];
  readonly lines: readonly KnownLine[];
  /** Every line of every plan is known, and none of them is a stack. */
  readonly hasNoStack: boolean;
}

const opsIn = (shapes: readonly OpShape[]): string[] => shapes.map(({ ops }) => ops.at(-1) ?? '');
const hasStack = (shapes: readonly OpShape[]): boolean => shapes.some(({ kind }) => kind === 'stack');
const opTypes = (shapes: readonly OpShape[]): string[] =>
  shapes.flatMap(({ kind, ops }) => (kind === 'stack' ? [] : ops));
const addressesIn = (lines: readonly KnownLine[]): string[] =>
  lines.flatMap((line) => line.resources().map(({ address }) => address));
const pathsIn = (lines: readonly KnownLine[]): string[] =>
  lines.flatMap((line) => line.resources().flatMap(({ paths }) => paths));

const matchesInAnyCase = (glob: string, names: readonly string[]): boolean =>
  names.some((name) => matchesGlob(glob.toLowerCase(), name.toLowerCase()));

const commonKinds = [
  ...'ClusterRole ClusterRoleBinding ConfigMap CronJob CustomResourceDefinition DaemonSet Deployment'.split(' '),
  ...'HorizontalPodAutoscaler Ingress Job Namespace NetworkPolicy PersistentVolume PersistentVolumeClaim'.split(' '),
  ...'Pod PodDisruptionBudget Role RoleBinding Secret Service ServiceAccount StatefulSet StorageClass'.split(' '),
];

const shortKinds = 'cj cm crd deploy ds hpa ing netpol ns pdb pv pvc sa sc sts svc'.split(' ');

/** The types, addresses and paths that are known before any stack is planned. */
export const knownValues = ({ shapes, lines }: Candidates): Record<'type' | 'address' | 'path', string[]> => ({
  type: [...opTypes(shapes), ...(hasStack(shapes) ? ['output', ...commonKinds] : [])],
  address: addressesIn(lines),
  path: [...pathsIn(lines), ...shapes.flatMap(({ paths = [] }) => paths)],
});

/** Outside a stack, the type is the op. */
export function isUnmatchedType(glob: string, { shapes, hasNoStack }: Candidates): boolean {
  const ops = opTypes(shapes);
  if (shapes.some(({ kind }) => !kind) || ops.some((op) => matchesGlob(glob, op))) return false;
  if (!hasStack(shapes) || (glob.includes('.') && matchesInAnyCase(glob, [...ops, ...opsIn(shapes)]))) return true;
  // `neon_branch` is near an op, but also a type of Terraform's.
  if ((glob.includes('.') || hasNoStack) && nearest(glob, ops)) return true;
  const [adapter] = glob.split('.', 1);
  if (ops.some((op) => op.startsWith(`${adapter}.`))) return true;
  return isNoStackType(glob) || (hasNoStack && /^[a-z-]+$/.test(glob) && glob !== 'output');
}

/** A CloudFormation type, a token without its `/`, or a provider with a capital letter. */
const isWrongToken = (glob: string): boolean =>
  /::|^(?:aws|azure|gcp):[a-z0-9]+:/i.test(glob) ||
  (/^(?:aws|azure|gcp|kubernetes):/i.test(glob) && /^[^:]*[A-Z]/.test(glob));

/** An address, or a kind with its version. */
const moreThanType = /_.*\.|^(?:module|data)\.|^[A-Z]\w*\.v\d+(?:(?:alpha|beta)\d+)?(?:\.|$)/;

function isNoStackType(glob: string): boolean {
  if (glob.includes(':')) return isWrongToken(glob);
  if (moreThanType.test(glob)) return true;
  if (glob.includes('/')) return !glob.startsWith('*');
  if (glob.includes('_') && /[A-Z]/.test(glob)) return true;
  if (/^outputs?$/i.test(glob)) return glob !== 'output';
  return shortKinds.includes(glob) || isMisspelledKind(glob);
}

/** A Kubernetes kind is singular, and letter case counts. */
function isMisspelledKind(glob: string): boolean {
  const [name = ''] = glob.replace(/\*$/, '').split('.', 1);
  const kind = commonKinds.find((known) =>
    [known, `${known}s`, `${known}es`].some((form) => form.toLowerCase() === name.toLowerCase()),
  );
  // `service*` also matches types of Terraform's.
  return kind !== undefined && kind !== name && (!glob.endsWith('*') || /[a-z][A-Z]/.test(kind));
}

export function isUnmatchedAddress(glob: string, candidates: Candidates): boolean {
  const { shapes, lines, hasNoStack, environment } = candidates;
  const addresses = addressesIn(lines);
  if (addresses.some((address) => matchesGlob(glob, address))) return false;
  const fits = shapes.some((shape) => shape.addresses?.some((form) => globsOverlap(glob, form)));
  const isOutsideStacks = fits || !hasStack(shapes) || hasNoStack || glob.includes(':');
  const completed = [glob, `*:${glob}`, glob.replace(/^(env:[^:]+):(?=[^:*][^:]*$)/, '$1:*:')];
  if (isOutsideStacks && completed.some((form) => matchesInAnyCase(form, addresses))) return true;
  if (fits) return missesProduction(glob, environment);
  if (shapes.some((shape) => shape.kind !== 'stack' && !shape.addresses)) return false;
  if (!hasStack(shapes) || hasOpPrefix(glob) || isNoStackAddress(glob) || opsIn(shapes).includes(glob)) return true;
  // A bare word may be a stack's folder.
  return hasNoStack && /^[\w-]+$/.test(glob);
}

/** Such an address is outside any stack, since a folder or a cluster's namespace has no colon. */
export const hasOpPrefix = (glob: string): boolean => /^(?!urn:)[\w-]+:/.test(glob);

/** A production variable belongs to no branch. Providers have targets of other names too, so only a near miss counts. */
function missesProduction(glob: string, environment: string): boolean {
  const [, target = ''] = /^env:([^:*]+):/.exec(glob) ?? [];
  if (target === 'production') return /^env:production:[^:*]+:/.test(glob);
  return target !== environment && (nearest(target, ['production']) !== undefined || target.toLowerCase() === 'prod');
}

/** A folder with a slash before or after it, a file, a block's header, or a resource's label. */
const otherNames = [
  // A stack at the repository's root does have addresses such as `./aws_s3_bucket.logs`.
  /^\.?\/[\w-]+(\/|$)|.\/$/,
  /\/(main|variables|outputs)\.tf$/,
  /^resource\.\w+_\w+\./,
  /^[A-Z]\w* [^/]*$/,
];

function isNoStackAddress(glob: string): boolean {
  if (otherNames.some((form) => form.test(glob))) return true;
  const [, type] = /^(module|\w+_\w+)\./i.exec(glob) ?? [];
  const keys = glob.match(/\["(?:[^"\\]|\\.)*"\]|\[(?:[a-z_][\w-]*|'[^']*')\]/gi) ?? [];
  return type !== undefined && (/[A-Z]/.test(type) || keys.some((key) => !key.startsWith('["')));
}

export function isUnmatchedPath(written: string, { shapes, lines }: Candidates): boolean {
  const glob = normalizedPath(written);
  const withChildren = [glob, `${glob}.*`];
  const paths = pathsIn(lines);
  if (withChildren.some((form) => paths.some((path) => matchesGlob(form, path)))) return false;
  const listsAll = shapes.every((shape) => shape.paths !== undefined);
  const fits = withChildren.some((form) =>
    shapes.some((shape) => shape.paths?.some((path) => globsOverlap(form, path))),
  );
  // In a stack, `tags` and `name` are attributes of their own, whatever variables the plan has.
  const isName = listsAll || /^[A-Z][A-Z0-9_*]+$/.test(glob);
  if ((isName || fits) && matchesInAnyCase(glob, paths)) return true;
  if ((isName && matchesInAnyCase(`*.${glob}`, paths)) || (listsAll && !fits)) return true;
  // A path names an attribute of a rendered object, not a chart's value.
  if (/^\.?values\./i.test(written) && opsIn(shapes).every((op) => op === 'helm.release')) return true;
  return isNoAttribute(written);
}

/** A place in Terraform's JSON plan, as in a Rego policy, or the address of a resource of a common provider. */
const beforeAttribute =
  /^(?:.*\bchange\.(?:after|before)\.|(?:module\.[^.]+\.)*(?:aws|azurerm|google|kubernetes|helm|terraform)_\w+\.[a-z_][^.]*\.)(?=.)/;

/** A file, a JSON pointer, or brackets that hold more than an index, `*` or a key in double quotes. */
function isNoAttribute(written: string): boolean {
  if (beforeAttribute.test(written) || /^\.{0,2}\/|^\{.*\}$/.test(written)) return true;
  const brackets = [...written.matchAll(/\["(?:[^"\\]|\\.)*"\]|\[([^\]]*)\]/g)];
  return /^[\w-]+\//.test(normalizedPath(written)) || brackets.some(([, inside = '*']) => !/^[\d*]+$/.test(inside));
}
