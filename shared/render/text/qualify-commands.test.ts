import { describe, expect, it } from 'vitest';
import { qualifyCommands } from './qualify-commands.ts';

describe('qualifyCommands', () => {
  it('adds --stack only to commands that accept it', () => {
    expect(qualifyCommands('Type `lockkeeper reconcile env --env production --branch main`, or `lockkeeper validate`.', false)).toBe(
      'Type `lockkeeper reconcile env --env production --branch main --stack <stack>`, or `lockkeeper validate`.',
    );
    expect(qualifyCommands('`lockkeeper approve abc --stack mine`', true)).toBe('`lockkeeper approve abc --stack mine`');
  });

  it('adds the equivalent comment on a pull request', () => {
    expect(qualifyCommands('`lockkeeper confirm invite --pr 4`', true)).toBe(
      '`lockkeeper confirm invite --pr 4 --stack <stack>`, or the comment `/lockkeeper confirm invite`',
    );
    expect(qualifyCommands('`lockkeeper accept env --until 7d --reason "why" --pr 4`', true)).toContain('`/lockkeeper accept env until 7d why`');
    expect(qualifyCommands('`lockkeeper plan --pr 4`', true)).toBe('`lockkeeper plan --pr 4 --stack <stack>`');
  });

  it('covers every remote command and uses a known installation name', () => {
    expect(qualifyCommands('`lockkeeper unfreeze production`, then `lockkeeper diff abc def`', true, 'releases')).toBe(
      '`lockkeeper unfreeze production --stack releases`, then `lockkeeper diff abc def --stack releases`',
    );
    expect(qualifyCommands('`lockkeeper undo abc`', true, 'releases')).toBe('`lockkeeper undo abc --stack releases`, or the comment `/lockkeeper undo abc`');
    // The pull request identifies the run, so the comment takes no run id.
    expect(qualifyCommands('`lockkeeper retry abc`', true)).toContain('the comment `/lockkeeper retry`');
  });
});
