/** What an approver must not miss. The page and its confirmation both show it. */
import type { VNode } from 'preact';
import type { ApprovalView, ChangeView, SchemaView } from '../../model/views.ts';
import { Paged } from './lists.tsx';
import { count, Prose, Status } from './text.tsx';

const maxListed = 4;

type LossesProps = Pick<ApprovalView, 'changes' | 'unknowns' | 'schema'>;

const mayLoseResources = ({ changes, unknowns }: LossesProps): boolean =>
  unknowns.length > 0 || changes.some(({ badge }) => badge.tone === 'bad');

export const mayLose = (plan: LossesProps): boolean => mayLoseResources(plan) || Boolean(plan.schema?.losses.length);

export function Losses(plan: LossesProps): VNode {
  if (!mayLose(plan)) return <p class="notice neutral compact">No resource is deleted or replaced.</p>;
  return (
    <>
      {plan.schema && <DataLoss {...plan.schema} />}
      {mayLoseResources(plan) && <ResourceLosses {...plan} />}
    </>
  );
}

export const DataLoss = ({ losses }: SchemaView): VNode | null =>
  losses.length === 0 ? null : (
    <div class="notice listing bad">
      <strong>Data loss</strong>
      <Paged items={losses} size={2 * maxListed}>
        {(page) => <Sentences texts={page} />}
      </Paged>
    </div>
  );

function ResourceLosses({ changes, unknowns }: LossesProps): VNode {
  const lost = changes.filter(({ badge }) => badge.tone === 'bad');
  return (
    <div class={`notice listing ${lost.length > 0 ? 'bad' : 'warn'}`}>
      <strong>
        {lost.length > 0
          ? `Destroys ${count(lost.length, 'resource')}, with any data in ${lost.length === 1 ? 'it' : 'them'}`
          : 'Check what may be lost'}
      </strong>
      <Paged items={lost} size={maxListed}>
        {(page) => page.map((change) => <Loss key={`${change.line} ${change.label}`} {...change} />)}
      </Paged>
      {unknowns.map((text) => (
        <Prose key={text} text={text} />
      ))}
    </div>
  );
}

function Loss({ badge, label, fields }: ChangeView): VNode {
  const forcing = fields.filter(({ forcesReplacement }) => forcesReplacement).map(({ path }) => path);
  return (
    <p class="inline">
      <Status badge={badge} />
      <code>{label}</code>
      {forcing.length > 0 && (
        <span class="muted">
          because {forcing.join(', ')} {forcing.length === 1 ? 'changes' : 'change'}
        </span>
      )}
    </p>
  );
}

/** Objections come first, and are never folded away. */
export function Care({
  objections,
  warnings = [],
}: {
  objections: readonly string[];
  warnings?: readonly string[];
}): VNode | null {
  if (objections.length + warnings.length === 0) return null;
  return (
    <div class={`notice listing ${objections.length > 0 ? 'bad' : 'warn'}`}>
      <strong>Needs care</strong>
      <Paged items={[...objections, ...warnings]} size={Math.max(maxListed, objections.length)}>
        {(page) => <Sentences texts={page} />}
      </Paged>
    </div>
  );
}

export const Sentences = ({ texts }: { texts: readonly string[] }): VNode => (
  <ul class="sentences">
    {texts.map((text) => (
      <li key={text}>
        <Prose text={text} />
      </li>
    ))}
  </ul>
);
