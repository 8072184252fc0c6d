import { expect, test } from 'vitest';
import { anyReader } from '../../../advice/reader.ts';
import { say } from '../../../advice/sentences.ts';
import { scopeKey } from '../../../table/keys.ts';
import type { Owner } from '../../inspect/ownership/ownership-conflict.ts';
import { ownershipAdvice } from './ownership-hint.ts';

const at = (scope: string, environment = 'production'): Owner => ({
  scope: scopeKey({ repository: '1', plan: 'main', environment, scope }),
  line: 'net',
});

const hintFor = (owner: Owner, own: Owner): string => say(anyReader, ...ownershipAdvice(owner, own));

test.each([
  ['branch-feat~2Fx', 'main', '`lockkeeper resource forget net --env production --branch feat/x`'],
  ['branch-a~3Bb', 'main', "--branch 'a;b'`"],
  ['main', 'branch-feat', 'Merge this branch'],
  ['pr-1', 'pr-2', 'Give this line its own `workspace`'],
])('a stack of scope %s that %s wants gets its own next step', (owner, own, step) => {
  expect(hintFor(at(owner), at(own))).toContain(step);
});

test('a merge is not suggested for a stack of another environment', () => {
  expect(hintFor(at('main'), at('branch-feat', 'preview'))).not.toContain('Merge');
});
