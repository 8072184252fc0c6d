/** All step kinds by name. */
import type { Move } from './move.ts';
import { ci } from './moves/ci.ts';
import { command } from './moves/command.ts';
import { dashboard } from './moves/dashboard.ts';
import { external } from './moves/external.ts';
import { code } from './moves/github.ts';
import { slack } from './moves/slack.ts';
import { time } from './moves/time.ts';

export const moves: Readonly<Record<string, Move>> = {
  ...code,
  ...ci,
  ...external,
  ...time,
  ...command,
  ...slack,
  ...dashboard,
};
