/** Adds production's migration, a promotion that waits for it, and the rehearsal to a plan and its policy. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { findMissingOrder } from '../../../shared/engine/plan-file/migration-order.ts';
import { rehearsalWarnings } from '../../../shared/engine/plan-file/planned-rehearsals.ts';
import type { ActiveLine, Params, Plan, PlanLine } from '../../../shared/model/config/plan.ts';
import type { Op } from '../../../shared/model/op/op.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { policyDenials } from '../../../shared/policy/authorize/denials.ts';
import { environmentPolicy, policyPath } from '../../../shared/policy/policy.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { placeholderRelease } from '../checkout/release.ts';
import { githubPath, gitlabPath } from '../ci/workflow-names.ts';
import { type Draft, policyOfDraft, withLines, withNotes, withPlanValue, withPolicyValue } from './draft.ts';
import { freeId } from './migration-lines.ts';
import type { NewLine } from './model/line-text.ts';
import {
  isLiteral,
  type NewSecret,
  previewMigrations,
  production,
  productionLines,
  productionMigrations,
  withoutCounterpart,
} from './production-lines.ts';
import { copyingOpOf, hostsOf, isPromotion, type Part, stepFor } from './production-parts.ts';

const addedBy = `Added by \`${commandOf({ verb: 'init' })}\`.`;
const commandsPath = ['environments', production, 'commands'];
const context = placeholderRelease(production, {});

const steps: Readonly<Record<Part, (cwd: string, draft: Draft) => Draft>> = {
  migrate: addMigrations,
  promote: addPromotions,
  rehearse: addRehearsal,
};

/** A part that the files already have changes nothing. @throws LockkeeperError USAGE, POLICY_INVALID */
export function addProduction(cwd: string, start: Draft, parts: readonly Part[]): Draft {
  if (parts.length === 0) return start;
  let draft = start;
  for (const part of parts) draft = steps[part](cwd, draft);
  draft = orderCode(cwd, draft);
  if (draft.bytes === start.bytes && draft.policy === start.policy) return draft;
  return withNotes(draft, ...ungatedNotes(draft), ...policyNotes(cwd, draft), ...workflowNotes(cwd));
}

const activeLines = (plan: Plan): readonly ActiveLine[] => activateLines(plan, context, registry);

function addMigrations(cwd: string, start: Draft): Draft {
  const { lines, secrets, dropped } = productionLines(start.plan);
  let draft = withLines(cwd, start, lines, `Migrates production, after a merge and an approval. ${addedBy}`);
  if (environmentPolicy(policyOfDraft(cwd, draft), production).commands === undefined)
    draft = withPolicyValue(cwd, draft, commandsPath, {});
  const firstRelease =
    "The first release runs every migration that production's history table lacks. If its tables were made another way, such as by a push, first mark those migrations as applied with your tool. If your build also migrates, remove that step.";
  return withNotes(
    draft,
    ...(secrets.length > 0 ? [secretsNote(secrets)] : []),
    ...(lines.length > 0 ? [firstRelease] : []),
    ...lines
      .filter(({ params }) => Object.values((params['env'] ?? {}) as Params).every(isLiteral))
      .map(({ id }) => `Line ${id} connects like the previews' line. Give it production's connection in its \`env\`.`),
    ...dropped.map((id) => `The previews' migration waits for line ${id}, which does not run in production.`),
    ...withoutCounterpart(draft.plan).map(
      ({ id }) =>
        `Line ${id} got no line for production: it names no \`migrations\`, so its command may not be safe there.`,
    ),
  );
}

function secretsNote(secrets: readonly NewSecret[]): string {
  const groups = [...Map.groupBy(secrets, ({ form }) => form)].map(
    ([form, group]) => `${group.map(({ name }) => name).join(', ')}${form ? ` (${form})` : ''}`,
  );
  return `Set these secrets in production, with the values for its own database and app: ${groups.join('; ')}.`;
}

function addPromotions(cwd: string, start: Draft): Draft {
  let draft = start;
  for (const { id: adapter, host } of hostsOf(start.plan)) {
    if (!host?.promotion) continue;
    const { op, note } = host.promotion;
    const after = productionMigrations(draft.plan).map(({ id }) => id);
    const lines: NewLine[] = [];
    for (const { name, provider } of appsToPromote(draft.plan, adapter, host.appKey)) {
      const taken = [...draft.plan.lines, ...lines].map(({ id }) => id);
      const params = { ...(provider && { provider }), ...(after.length > 0 && { depends_on: after }) };
      lines.push({ id: freeId(name, taken), adapter, op: op.name, environments: [production], params });
    }
    draft = withLines(
      cwd,
      draft,
      lines,
      `Puts the code live, after the approval and the lines it depends on. ${addedBy}`,
    );
    if (lines.length > 0) draft = withNotes(draft, note, ...credentialNotes(op, 'The promotion'));
  }
  return draft;
}

/** The host's apps whose previews wait for a migration, or else all of them, unless a line promotes them already. */
function appsToPromote(plan: Plan, adapter: string, appKey: string): { name: string; provider?: Params }[] {
  const migrations = previewMigrations(plan).map(({ id }) => id);
  const ofHost = plan.lines.filter((line) => line.adapter === adapter);
  const waiting = ofHost.filter(({ dependsOn }) => dependsOn.some((id) => migrations.includes(id)));
  const appOf = ({ provider }: Partial<PlanLine>): unknown => provider?.[appKey] ?? plan.providers[adapter]?.[appKey];
  const lines: readonly Partial<PlanLine>[] = [waiting, ofHost].find(({ length }) => length > 0) ?? [{}];
  const apps = Map.groupBy(lines, appOf);
  return [...apps]
    .filter(([app]) => !ofHost.some((line) => isPromotion(line) && appOf(line) === app))
    .map(([, [{ id = '', provider } = {}]]) => ({
      name: apps.size > 1 ? `release-${id.replace(/^env-/, '')}` : 'release',
      ...(provider && { provider }),
    }));
}

const credentialNotes = ({ credentials }: Op, who: string): string[] =>
  credentials.map(({ variable }) => `${who} needs the secret ${variable} in production.`);

function addRehearsal(cwd: string, start: Draft): Draft {
  const op = copyingOpOf(start.plan) as Op;
  let draft = withAccount(cwd, start, op);
  const { commands } = environmentPolicy(policyOfDraft(cwd, draft), production);
  if (commands?.rehearse) return draft;
  draft = withPolicyValue(cwd, draft, [...commandsPath, 'rehearse'], true);
  const exposure = "With the rehearsal, merged code reads a copy of production's rows before anyone approves.";
  return withNotes(draft, ...credentialNotes(op, 'The rehearsal'), exposure);
}

/** A rehearsal finds its account in the plan's provider block. The previews' line may have the only mention of it. */
function withAccount(cwd: string, draft: Draft, op: Op): Draft {
  const { providers, lines } = draft.plan;
  const own = lines.find(({ adapter, provider }) => adapter === op.adapter && provider)?.provider;
  if (!own || op.provider.safeParse(providers[op.adapter]).success) return draft;
  const path = ['providers', op.adapter];
  const note = `Check that \`${path.join('.')}\` names the account of production's database.`;
  return withNotes(withPlanValue(cwd, draft, path, { ...providers[op.adapter], ...own }), note);
}

/** Makes each line that releases code wait for production's migrations. */
function orderCode(cwd: string, start: Draft): Draft {
  const missing = findMissingOrder({ registry }, start.plan, [{ context, lines: activeLines(start.plan) }]);
  let draft = start;
  for (const [index, line] of start.plan.lines.entries()) {
    const ids = missing.filter(({ code }) => code === line.id).map(({ migration }) => migration);
    if (ids.length === 0) continue;
    const optional = line.environments?.join() === production ? '' : '?';
    const entries = [
      ...line.dependsOn.map((id) => (line.optionalNeeds?.includes(id) ? `${id}?` : id)),
      ...ids.map((id) => `${id}${optional}`),
    ];
    draft = withPlanValue(cwd, draft, ['changes', index, 'depends_on'], entries, ['changes', line.id, 'depends_on']);
  }
  return draft;
}

/** A host without a promotion deploys the default branch by itself, whatever the plan waits for. */
function ungatedNotes({ plan, path }: Draft): string[] {
  const ids = productionMigrations(plan).map(({ id }) => id);
  if (ids.length === 0) return [];
  const order = `deploy with a command line that has \`depends_on: [${ids.join(', ')}]\``;
  const hosts = hostsOf(plan);
  if (hosts.length === 0)
    return [`So that no code goes live before its migration, turn off automatic deploys and ${order}.`];
  return hosts
    .filter(({ id }) => !plan.lines.some((line) => line.adapter === id && isPromotion(line)))
    .map(({ title, host }) => {
      const early = `${title} puts a merge live before its migration has run`;
      return host?.promotion
        ? say(anyReader, `${early}.`, stepFor(['promote'], path, 'make it wait'))
        : `${early}: turn off its automatic production deploys, and ${order}.`;
    });
}

/** The policy's allow-lists are a person's decision, so they are only reported. */
function policyNotes(cwd: string, draft: Draft): string[] {
  const [policy, lines] = [policyOfDraft(cwd, draft), activeLines(draft.plan)];
  const added = lines.filter(({ id }) => draft.lines.some((line) => line.id === id));
  const ports = { registry, mode: 'folder' } as const;
  return [
    ...policyDenials(ports, policy, production, added).map(({ message }) => `${policyPath} denies ${message}.`),
    ...rehearsalWarnings(ports, policy, { ...draft.plan, environment: production, lines }).map(
      ({ message }) => `${capitalize(message)}.`,
    ),
  ];
}

function workflowNotes(cwd: string): string[] {
  const hosts = Object.entries({ github: githubPath, gitlab: gitlabPath });
  return hosts
    .filter(([, path]) => existsSync(join(repositoryRoot(cwd), path)))
    .map(([ci]) => say(anyReader, { verb: 'init', flags: { ci }, to: "give production's jobs the new secrets" }));
}
