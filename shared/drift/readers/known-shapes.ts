/** What the readers know of each tool's output. Add a name only if its reader reads it, or if it can hold no finding of its own. */

import { statuses } from '../format/record.ts';
import type { Shape } from './parsing/unknown-sections.ts';

export const rows = (...known: string[]): Shape => ({ each: { known } });

const lexicons: Shape = {
  each: {
    hasNoLabels: true,
    // `reconcile` suggests an edit for each entry of `deep.drifted`.
    known: ['observed', 'observedArtifacts', 'unobserved', 'reconcile'],
    within: {
      resources: {
        hasNoLabels: true,
        known: [
          ...['missing', 'orphan', 'runtimeChildren', 'disappeared', 'newlyObserved', 'driftedSinceSnapshot'],
          ...['unchanged', 'unobserved', 'queried', 'definitions'],
        ],
      },
      artifacts: { hasNoLabels: true, known: ['added', 'removed', 'changed', 'unchanged'] },
      deep: {
        hasNoLabels: true,
        // chant counts neither accepted values, nor properties that it leaves to others, as drift.
        known: ['unchanged', 'unobserved', 'undeclaredEntities', 'accepted', 'unclaimed', 'held', 'heldElsewhere'],
        within: { drifted: rows('changes') },
      },
    },
  },
};

export const chantDiffShape: Shape = { within: { lexicons, stacks: { each: lexicons } } };

export const componentRowsShape = rows(
  'recorded',
  'build',
  'componentBom',
  'unobserved',
  'stack',
  'resources',
  'partial',
);

/** `comparisons` says whether two environments have the same build, which is not drift. */
export const componentStatusShape: Shape = { known: ['comparisons'], within: { rows: componentRowsShape } };

export const livePlanShape: Shape = {
  known: ['omissions', 'unowned', 'adoptable', 'foreign', 'controller_held', 'swept', 'diagnostics'],
  within: { bound: rows('identity_values') },
};

export const liveListingShape: Shape = {
  known: ['gaps', 'gaps_skipped'],
  within: { items: rows('tags', 'held_by', 'controller_held') },
};

/** The plan beside a live plan. Only its `resource_changes` are read, so `resource_drift` is not listed. */
export const planBesideShape: Shape = {
  known: [
    ...['resource_changes', 'output_changes', 'planned_values', 'prior_state', 'configuration', 'variables'],
    ...['relevant_attributes', 'checks'],
  ],
};

/** `v1` lets a record have any further field, and its status is the writer's verdict, so records are not searched. */
export const driftDocumentShape: Shape = { known: ['records', 'counts', 'error', 'notes', 'stack'] };

/** Of `drift-start` and `drift-settle`. */
export const driftFrameShape: Shape = {
  known: ['expected', 'evidence', 'reads', 'notReached'],
  within: { counts: { hasNoLabels: true, known: statuses } },
};
