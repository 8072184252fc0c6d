/** Why a well-formed `line`, `type`, `address` or `path` can match no effect. */

import { didYouMean, nearest } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { matchesGlob, normalizedPath } from '../name-glob.ts';
import type { Mistake } from './doubt.ts';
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

const caseCounts = 'letter case counts';
const write = (text: string): string => `Write ${quoted(text)}.`;
const opsIn = (shapes: readonly OpShape[]): string[] => [...new Set(shapes.map(({ ops }) => ops.at(-1) ?? ''))];
const inOtherCase = (glob: string, names: readonly string[]): string | undefined =>
  names.find((name) => matchesGlob(glob.toLowerCase(), name.toLowerCase()));

export function lineIdMistake(glob: string): Mistake | undefined {
  if (/^[a-z*][a-z0-9_*-]*$/.test(glob)) return undefined;
  if (/^[a-z*][a-z0-9_*-]*$/i.test(glob)) return { why: caseCounts, fix: write(glob.toLowerCase()) };
  return {
    why: 'a line’s id has only lower-case letters, digits, `_` and `-`',
    fix: /^[\w*-]+\.\*$/.test(glob)
      ? `Write ${quoted(glob.replace('.*', '*'))}.`
      : 'Write the `id` from the plan file. To name an op or a resource, use `op` or `address`.',
  };
}

const commonKinds = [
  ...'ClusterRole ClusterRoleBinding ConfigMap CronJob CustomResourceDefinition DaemonSet Deployment'.split(' '),
  ...'HorizontalPodAutoscaler Ingress Job Namespace NetworkPolicy PersistentVolume PersistentVolumeClaim'.split(' '),
  ...'Pod PodDisruptionBudget Role RoleBinding Secret Service ServiceAccount StatefulSet StorageClass'.split(' '),
];

const shortKinds: Readonly<Record<string, string>> = {
  cj: 'CronJob',
  cm: 'ConfigMap',
  crd: 'CustomResourceDefinition',
  deploy: 'Deployment',
  ds: 'DaemonSet',
  hpa: 'HorizontalPodAutoscaler',
  ing: 'Ingress',
  netpol: 'NetworkPolicy',
  ns: 'Namespace',
  pdb: 'PodDisruptionBudget',
  pv: 'PersistentVolume',
  pvc: 'PersistentVolumeClaim',
  sa: 'ServiceAccount',
  sc: 'StorageClass',
  sts: 'StatefulSet',
  svc: 'Service',
};

export function typeMistake(glob: string, { shapes, hasNoStack }: Candidates): Mistake | undefined {
  const [stacks, others] = [
    shapes.filter(({ kind }) => kind === 'stack'),
    shapes.filter(({ kind }) => kind !== 'stack'),
  ];
  const names = [...new Set(others.flatMap(({ ops }) => ops))];
  if (others.some(({ kind }) => !kind) || names.some((name) => matchesGlob(glob, name))) return undefined;
  if (inOtherCase(glob, names) && (glob.includes('.') || stacks.length === 0))
    return { why: caseCounts, fix: write(glob.toLowerCase()) };
  if (stacks.length === 0)
    return {
      why: `outside a stack the type is the op, which here is ${listed(opsIn(shapes), 'or', 4)}`,
      fix: 'Remove `type`, or correct the rule’s `line` or `op`.',
    };
  if (glob.includes('.') && inOtherCase(glob, opsIn(stacks)))
    return { why: 'the resources of a stack have their own types', fix: write(`op: ${glob.toLowerCase()}`) };
  // `neon_branch` is also a type of Terraform's.
  const meant = glob.includes('.') || hasNoStack ? nearest(glob, names) : undefined;
  if (meant) return { why: 'there is no such op', fix: write(meant) };
  const provider = glob.split('.', 1)[0]?.toLowerCase();
  const ofProvider = names.filter((name) => name.startsWith(`${provider}.`));
  if (ofProvider.length > 0 && (glob === provider || glob.startsWith(`${provider}.`)))
    return { why: 'there is no such op', fix: `Write ${listed([...ofProvider, `${provider}.*`], 'or')}.` };
  const isPlainWord = /^[a-z-]+$/.test(glob) && glob !== 'output';
  const asOp = names.find((name) => name.endsWith(`.${glob}`)) ?? '<adapter>.<op>';
  const outside = { why: 'no plan has a stack, and elsewhere the type is the op', fix: write(asOp) };
  return stackTypeMistake(glob) ?? (hasNoStack && isPlainWord ? outside : undefined);
}

function stackTypeMistake(glob: string): Mistake | undefined {
  const byTool = 'Write the type as a plan shows it, such as `aws_iam_role`, `aws:iam/role:Role` or `Role`.';
  if (glob.includes('::')) return { why: 'no type has `::`', fix: byTool };
  if (/^(?:aws|azure|gcp):[a-z0-9]+:/i.test(glob))
    return {
      why: 'Pulumi’s full type also names the resource after a slash',
      fix: write(glob.replace(/:(\w+):/, ':$1/*:')),
    };
  if (/^(?:aws|azure|gcp|kubernetes):/i.test(glob) && /^[^:]*[A-Z]/.test(glob))
    return { why: caseCounts, fix: write(glob.replace(/^[^:]+/, (name) => name.toLowerCase())) };
  if (glob.includes(':')) return undefined;
  if (/_.*\.|^(?:module|data)\./.test(glob))
    return { why: 'it is an address, not a type', fix: write(`address: ${glob}`) };
  const unversioned = glob.replace(/^([A-Z]\w*)\.v\d+(?:(?:alpha|beta)\d+)?(?=\.|$)/, '$1');
  if (unversioned !== glob) return { why: 'a Kubernetes type has no version', fix: write(unversioned) };
  if (glob.includes('/'))
    return glob.startsWith('*') ? undefined : { why: 'only a type of Pulumi’s has `/`', fix: byTool };
  if (/_/.test(glob) && /[A-Z]/.test(glob)) return { why: caseCounts, fix: write(glob.toLowerCase()) };
  if (/^outputs?$/i.test(glob) && glob !== 'output')
    return { why: 'a stack’s outputs have the type `output`', fix: write('output') };
  const [name = ''] = glob.replace(/\*$/, '').split('.', 1);
  const long = Object.hasOwn(shortKinds, glob) ? shortKinds[glob] : undefined;
  if (long) return { why: 'a Kubernetes kind has no short name here', fix: write(long) };
  const kind = commonKinds.find((one) =>
    [one, `${one}s`, `${one}es`].some((form) => form.toLowerCase() === name.toLowerCase()),
  );
  // `service*` also matches types of Terraform's.
  if (kind === undefined || kind === name || (glob.endsWith('*') && !/[a-z][A-Z]/.test(kind))) return undefined;
  return { why: 'a Kubernetes kind is singular, and letter case counts', fix: write(glob.replace(name, kind)) };
}

export function addressMistake(glob: string, candidates: Candidates): Mistake | undefined {
  const { shapes, lines, hasNoStack } = candidates;
  const addresses = lines.flatMap((line) => line.resources().map(({ address }) => address));
  if (addresses.some((address) => matchesGlob(glob, address))) return undefined;
  const forms = [...new Set(shapes.flatMap((shape) => shape.addresses ?? []))];
  const fits = forms.some((form) => globsOverlap(glob, form));
  const hasStacks = shapes.some(({ kind }) => kind === 'stack');
  const hasOwnForm = shapes.some(({ kind, addresses }) => kind !== 'stack' && !addresses);
  const meant = fits || !hasStacks || hasNoStack || glob.includes(':') ? meantAddress(glob, addresses) : undefined;
  if (meant) return { why: `the plan has ${quoted(meant)}`, fix: 'Write the whole address, in the same letter case.' };
  if (fits || hasOwnForm) return fits ? (branchOfProduction(glob) ?? misspelledTarget(glob, candidates)) : undefined;
  if (hasStacks && !hasOpPrefix(glob)) return stackAddressMistake(glob) ?? otherName(glob, candidates);
  const alike = forms.filter((form) => form.split(':')[0] === glob.split(':')[0]?.toLowerCase());
  return {
    why: `the addresses that it could mean have the form ${listed(alike.length > 0 ? alike : forms, 'or', 12)}`,
    fix: 'Write the address as a plan shows it beside its verdict.',
  };
}

/** Such an address is outside any stack, since a folder or a cluster's namespace has no colon. */
export const hasOpPrefix = (glob: string): boolean => /^(?!urn:)[\w-]+:/.test(glob);

/** A bare word may also be a stack's folder. */
function otherName(glob: string, { shapes, lines, hasNoStack }: Candidates): Mistake | undefined {
  const shown = 'Write the address as a plan shows it beside its verdict.';
  if (opsIn(shapes).includes(glob)) return { why: 'it is an op, not an address', fix: write(`op: ${glob}`) };
  if (/^[A-Z]\w* [^/]*$/.test(glob)) return { why: 'it is a resource’s label, not its address', fix: shown };
  if (!hasNoStack || !/^[\w-]+$/.test(glob)) return undefined;
  const isLine = lines.some(({ id }) => id === glob);
  return { why: 'only a stack has such an address, and no plan has one', fix: isLine ? write(`line: ${glob}`) : shown };
}

/** An address of the plan that differs only in letter case, or of which the glob gives only the last part. */
const meantAddress = (glob: string, addresses: readonly string[]): string | undefined =>
  inOtherCase(glob, addresses) ??
  inOtherCase(`*:${glob}`, addresses) ??
  inOtherCase(glob.replace(/^(env:[^:]+):(?=[^:*][^:]*$)/, '$1:*:'), addresses);

function branchOfProduction(glob: string): Mistake | undefined {
  const general = glob.replace(/^env:production:[^:*]+:/, 'env:production:*:');
  return general === glob ? undefined : { why: 'a production variable belongs to no branch', fix: write(general) };
}

/** Providers also have targets of other names, so only a near miss of the environment is reported. */
function misspelledTarget(glob: string, { environment }: Candidates): Mistake | undefined {
  const [, target = ''] = /^env:([^:*]+):/.exec(glob) ?? [];
  const isMeant = nearest(target, ['production']) !== undefined || target.toLowerCase() === 'prod';
  if (!isMeant || target === 'production' || target === environment) return undefined;
  return { why: `the target is ${quoted('production')}`, fix: write(glob.replace(target, 'production')) };
}

function stackAddressMistake(glob: string): Mistake | undefined {
  // A stack at the repository's root does have addresses such as `./aws_s3_bucket.logs`.
  if (/^\.?\/[\w-]+(\/|$)/.test(glob))
    return { why: 'a stack’s address starts with its `path`', fix: write(glob.replace(/^\.?\//, '')) };
  if (/\/(main|variables|outputs)\.tf$/.test(glob))
    return { why: 'it is a file, not a resource', fix: write(glob.replace(/\/[^/]*$/, '')) };
  if (/^resource\.\w+_\w+\./.test(glob))
    return { why: 'a resource’s address starts with its type', fix: write(glob.slice('resource.'.length)) };
  const [, first = ''] = /^(module|\w+_\w+)\./i.exec(glob) ?? [];
  if (/[A-Z]/.test(first)) return { why: caseCounts, fix: write(glob.replace(first, first.toLowerCase())) };
  const keyed = glob.replace(/\["(?:[^"\\]|\\.)*"\]|\[(?:([a-z_][\w-]*)|'([^']*)')\]/gi, (key, bare, single) =>
    key.startsWith('["') ? key : `["${bare ?? single}"]`,
  );
  if (first !== '' && keyed !== glob) return { why: 'a key needs double quotes', fix: write(keyed) };
  return /.\/$/.test(glob)
    ? { why: 'a stack’s address ends without a slash', fix: write(glob.slice(0, -1)) }
    : undefined;
}

/** A place in Terraform's JSON plan, as in a Rego policy, or the address of a resource of a common provider. */
const beforeAttribute =
  /^(?:.*\bchange\.(?:after|before)\.|(?:module\.[^.]+\.)*(?:aws|azurerm|google|kubernetes|helm|terraform)_\w+\.[a-z_][^.]*\.)(?=.)/;

export function pathMistake(written: string, { shapes, lines }: Candidates): Mistake | undefined {
  const glob = normalizedPath(written);
  const isWithin = (path: string): boolean => [glob, `${glob}.*`].some((one) => matchesGlob(one, path));
  const paths = lines.flatMap((line) => line.resources().flatMap((one) => one.paths));
  if (paths.some(isWithin)) return undefined;
  const forms = [...new Set(shapes.flatMap((shape) => shape.paths ?? []))];
  const isClosed = shapes.every((shape) => shape.paths !== undefined);
  const fits = forms.some((form) => [glob, `${glob}.*`].some((one) => globsOverlap(one, form)));
  // In a stack, `tags` and `name` are attributes of their own, whatever variables the plan has.
  const isName = isClosed || /^[A-Z][A-Z0-9_*]+$/.test(glob);
  const meant = (isName || fits ? inOtherCase(glob, paths) : undefined) ?? (isName && inOtherCase(`*.${glob}`, paths));
  if (meant) return { why: `the plan has ${quoted(meant)}`, fix: 'Write the whole path, in the same letter case.' };
  if (isClosed && !fits)
    return {
      why: `the attributes of ${listed(opsIn(shapes), 'and', 4)} are ${listed(forms, 'and', 12)}${didYouMean(glob, forms)}`,
      fix: 'Write the attribute as a plan shows it.',
    };
  if (/^\.?values\./i.test(written) && opsIn(shapes).join() === 'helm.release')
    return {
      why: 'a path names an attribute of a rendered object, not a chart’s value',
      fix: 'Write the attribute as a plan shows it, such as `spec.replicas`.',
    };
  const attribute = written.replace(beforeAttribute, '');
  if (attribute !== written)
    return {
      why: 'a path starts at the resource’s own attributes',
      fix: `Write ${quoted(attribute)}, and name the resource with \`address\`.`,
    };
  if (!/^[\w-]+\//.test(glob) && !/^\.\.?\//.test(written)) return otherPathSyntax(written);
  return {
    why: '`path` names an attribute, not a file or folder',
    fix: 'Join attributes with dots, as in `spec.replicas`. For a stack’s folder, use `address`.',
  };
}

/** A JSON pointer, or brackets as jq, JSONPath and Kustomize use them. */
function otherPathSyntax(written: string): Mistake | undefined {
  const dotted = written.startsWith('/') ? fromPointer(written) : written.replace(/^\{(.*)\}$/, '$1');
  const meant = dotted.replace(/\["(?:[^"\\]|\\.)*"\]|\[([^\]]*)\]/g, (whole, inside: string | undefined) => {
    if (inside === undefined || /^[\d*]+$/.test(inside)) return whole;
    const [, key] = /^'?([A-Za-z_][\w./-]*)'?$/.exec(inside) ?? [];
    return key === undefined ? '[*]' : `["${key}"]`;
  });
  if (meant === written) return undefined;
  return {
    why: 'a path joins attributes with dots, and brackets hold only an index, `*` or a key in double quotes',
    fix: write(meant),
  };
}

const fromPointer = (pointer: string): string =>
  pointer
    .slice(1)
    .split('/')
    .map((step) => (step === '-' ? '*' : step.replaceAll('~1', '/')))
    .join('.');
