import { replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** `lockkeeper env clean-up`, and the guard of the database that holds the state. */
export const cleanUpMutants: readonly GateMutant[] = [
  {
    name: 'clean-up removes protected resources',
    edits: [setCondition('clean-up.protected-scope', 'false')],
    test: 'MUT-457',
  },
  {
    name: 'clean-up takes an open pull request for closed',
    edits: [setCondition('clean-up.closed-only', 'pull')],
    test: 'MUT-457',
  },
  {
    name: 'clean-up asks about another repository',
    edits: [setCondition('clean-up.own-repository', 'true')],
    test: 'SEC-457',
  },
  {
    name: 'a line gets the state’s address',
    edits: [setValue('state-database.address', '() => false')],
    test: 'MUT-458',
  },
  {
    name: 'a line manages the state’s branch',
    edits: [setCondition('state-database.managed', 'false')],
    test: 'MUT-458',
  },
  {
    name: 'a preview’s copy serves as the state',
    edits: [setCondition('state-database.copy', 'false')],
    test: 'MUT-458',
  },
  {
    name: 'a removal deletes the state’s branch',
    edits: [setCondition('state-database.delete', 'true')],
    test: 'MUT-458',
  },
  {
    name: 'clean-up trusts the mark of another pull request with that number',
    edits: [skip('lost.own-mark')],
    test: 'MUT-861',
  },
  { name: 'clean-up deletes a lost resource that was adopted', edits: [skip('lost.adopted')], test: 'MUT-862' },
  { name: 'clean-up deletes a resource that was forgotten', edits: [skip('lost.released')], test: 'MUT-863' },
  { name: 'clean-up deletes a lost resource with a shared name', edits: [skip('lost.shared-name')], test: 'MUT-864' },
  {
    name: 'clean-up takes an open pull request’s preview for lost',
    edits: [replace('lost.closed-only', '$_.open', 'false')],
    test: 'MUT-865',
  },
  {
    name: 'an open pull request’s preview makes way',
    edits: [replace('make-way.closed-only', '$_.open', 'false')],
    test: 'MUT-866',
  },
  {
    name: 'a reopened pull request’s preview makes way',
    edits: [setCondition('clean-up.still-closed', 'true')],
    test: 'MUT-867',
  },
  { name: 'a preview with protected resources makes way', edits: [skip('make-way.protected')], test: 'MUT-868' },
];
