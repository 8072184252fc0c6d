import type { Input } from '../model/input.ts';
import { diffPlans } from '../queries/plans.ts';
import { readCommand } from './command.ts';

export const diffCommand = readCommand<Input<'digest' | 'other'>>(diffPlans);
