import { domainToASCII } from 'node:url';
import { z } from 'zod';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { FieldChange, LiveResource, Reading, Remembered } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams } from '../../model/op/value.ts';
import { invalidParam, keyText, plainOutput } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { createdFields, literalValue, shownLiteral } from '../params/created-fields.ts';
import {
  type Assignment,
  addDomain,
  type DomainRecord,
  domainHash,
  domainKey,
  domainLabel,
  domainResource,
  findDomain,
  otherUse,
  parseDomainKey,
  removeDomain,
  verifyDomain,
} from './domain.ts';
import { checkDomainBranches } from './preflight.ts';
import { vercelOp } from './project.ts';
import { deploymentOutputs, redeployOp, redeployOutputs } from './redeploy.ts';

type Live = { readonly found?: DomainRecord };

const hostName = /^(?=.{1,253}$)(?:(?!-)[a-z0-9-]{1,63}(?<!-)\.)+[a-z][a-z0-9-]+$/i;
const hostAdvice = 'must be a host name without a scheme, path or wildcard, such as `${ctx.slug}.preview.example.com`';

/**
 * `vercel.branch_domain`: a project domain that serves one git branch. It is added and removed but never reassigned, so no plan can take a
 * domain from production or another branch. Vercel gives it only to later deployments, so the commit is rebuilt (P8).
 */
export const branchDomain: Op<Live> = {
  ...vercelOp,
  name: 'branch_domain',
  version: 1,
  params: z.strictObject({
    domain: value(z.string().regex(/^[^\s/:*]+$/, hostAdvice)).describe('Host name. Its DNS must point at Vercel.'),
    branch: z
      .string()
      .regex(/^[^\s:*]+$/, 'must be the name of one git branch')
      .optional()
      .describe('Git branch, other than the production branch. Default: the current branch.'),
  }),
  outputs: {
    domain: plainOutput('The host name, in lower case.'),
    url: plainOutput('The domain as an https URL. Available before a deployment serves it.'),
    ...redeployOutputs,
  },
  keyParams: ['domain', 'branch'],
  effectForms: { addresses: ['domain:*:*'], paths: ['domain', 'branch', 'verified'] },
  nothingLive: {},
  defaults: (params, { branch }) => ({ branch, ...params }),
  writesEnvironment: () => 'preview',
  preflight: checkDomainBranches,
  redeploy: { ...redeployOp, group: () => 'preview' },
  awaitExternal: (_params, call) => deploymentOutputs('preview', call),
  lookup,

  async read(params, call) {
    const wanted = assignmentOf(params);
    if (!hostName.test(wanted.name)) throw invalidParam('domain', `${hostProblem(wanted.name)}.`);
    // Without a branch, Vercel would add a production domain.
    if (wanted.branch === '') throw invalidParam('branch', 'cannot be empty.');
    const found = await findDomain(call, wanted.name);
    // A new domain would take its name away from a wildcard.
    const holder = found ?? (await findDomain(call, wanted.name.replace(/^[^.]+/, '*')));
    const use = holder && otherUse(holder, wanted.branch);
    if (holder && use !== undefined) throw domainInUse(holder.name, use, wanted);
    return found ? { ...describe(found, wanted), live: { found } } : { resources: [], outputs: {}, live: {} };
  },

  diff(params, { live: { found } }) {
    const wanted = assignmentOf(params);
    const base = { key: domainKey(wanted), label: domainLabel(wanted), hash: domainHash(wanted) };
    if (!found) return [{ ...base, kind: 'create', fields: createdFields(params, ['domain', 'branch']) }];
    return [
      found.verified
        ? { ...base, kind: 'unchanged', fields: [] }
        : { ...base, kind: 'update', fields: [verification()] },
    ];
  },

  async apply(params, { live: { found } }, _changes, call) {
    const wanted = assignmentOf(params);
    const record = found ? await verifyDomain(call, found) : await addDomain(call, wanted);
    const warnings = record.verified ? [] : [unverified(record)];
    return { done: true, ...describe(record, wanted), created: found ? [] : [domainKey(wanted)], warnings };
  },

  /** Vercel deletes by name alone, so this first checks that the name still has the recorded domain and branch. */
  async destroy(resource, call) {
    const assignment = parseDomainKey(resource.key);
    const live = await lookup(resource, call);
    if (assignment && live && !live.moved) await removeDomain(call, assignment.name);
  },
};

function hostProblem(name: string): string {
  if (/[/:*]/.test(name)) return hostAdvice;
  const ascii = domainToASCII(name);
  return hostName.test(ascii)
    ? `must be written in its ASCII form, \`${ascii}\``
    : 'must be a host name of at most 253 characters: two or more parts joined by dots, each with 1 to 63 letters, digits or inner hyphens. For a branch name, use `${ctx.slug}`';
}

const assignmentOf = (params: ResolvedParams): Assignment => ({
  // The `{line.output}` of a pending output keeps its case.
  name: keyText(params, 'domain').replace(/[A-Z](?![^{]*\})/g, (letter) => letter.toLowerCase()),
  branch: keyText(params, 'branch'),
});

const describe = (record: DomainRecord, wanted: Assignment): Omit<Reading<Live>, 'live'> => ({
  resources: [domainResource(record, wanted)],
  outputs: { domain: wanted.name, url: `https://${wanted.name}` },
});

async function lookup({ key, id }: Remembered, call: OpCall): Promise<LiveResource | undefined> {
  const assignment = parseDomainKey(key);
  const found = assignment && (await findDomain(call, assignment.name));
  if (!assignment || !found) return undefined;
  const live = domainResource(found, assignment);
  return (id === undefined ? !live.moved : live.id === id) ? live : undefined;
}

const verification = (): FieldChange => ({
  path: 'verified',
  before: shownLiteral('false'),
  after: shownLiteral('true'),
  ...fieldHashes('false', literalValue('true')),
});

const domainInUse = (holder: string, use: string, { name, branch }: Assignment): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Vercel domain ${holder} ${use}, so Lockkeeper does not give ${name} to branch ${branch}.`,
    hint: 'Choose another name, such as `${ctx.slug}.preview.example.com`, or assign the domain to this branch at Vercel.',
  });

/** A warning, because a failure would remove the domain together with the challenge that it asks for. */
function unverified({ name, verification: challenges }: DomainRecord): Problem {
  const [challenge] = challenges ?? [];
  const proof = challenge
    ? `Add a ${challenge.type} record at \`${challenge.domain}\` with the value \`${challenge.value}\``
    : 'Add the DNS record that the project’s domain settings show';
  return {
    code: 'RESOURCE_NOT_READY',
    message: `Vercel domain ${name} is not verified, so it does not serve the branch. Another Vercel account may be using it.`,
    hint: `${proof}. The next apply then verifies the domain.`,
  };
}
