import { setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Their tests fake the resolver and the connection, so no mutant can send a packet. */
export const privateHostMutants: readonly GateMutant[] = [
  {
    name: 'a private host may have any address',
    edits: [setValue('private-hosts.every-address', '[]')],
    test: 'SEC-760',
  },
  {
    name: 'a range opens link-local addresses',
    edits: [setValue('private-hosts.forbidden', 'undefined')],
    test: 'SEC-761',
  },
  { name: 'a metadata address counts as private', edits: [skip('private-hosts.metadata')], test: 'SEC-761' },
  {
    name: 'runs share private connections',
    edits: [setValue('private-hosts.own-connections', "() => ''")],
    test: 'SEC-762',
  },
  { name: 'a pull request gets production’s hosts', edits: [skip('private-hosts.default-scope')], test: 'SEC-763' },
  {
    name: 'an edited plan file gets production’s hosts',
    edits: [setCondition('private-hosts.merged-file', 'true')],
    test: 'SEC-763',
  },
];
