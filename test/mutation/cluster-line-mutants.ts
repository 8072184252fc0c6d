import { replace, skip } from './edits.ts';

/** Removed safeguards of the lines that release to a cluster. */
export const clusterLineMutants = [
  {
    name: 'a release that no line manages is taken over without adopt',
    edits: [replace('cluster.foreign-release', 'mayAdopt($_, $_)', 'true'), skip('cluster.needs-adopt')],
    test: 'MUT-470',
  },
  { name: 'an existing object is taken over without adopt', edits: [skip('cluster.needs-adopt')], test: 'MUT-471' },
  {
    name: 'a removal follows its secret to another cluster',
    edits: [replace('cluster.removal-same-endpoint', 'endpointId($_) !== $_', 'false')],
    test: 'MUT-472',
  },
  {
    name: 'an edit in a cluster is overwritten without reconcile',
    edits: [replace('cluster.needs-reconcile', '$_.reconciles', 'true')],
    test: 'MUT-473',
  },
  { name: 'an accepted deletion is undone by a release', edits: [skip('cluster.accepted')], test: 'MUT-7192' },
  {
    name: 'a restore overwrites a later revision',
    edits: [skip('cluster.restore-own-revision')],
    test: 'MUT-474',
  },
];
